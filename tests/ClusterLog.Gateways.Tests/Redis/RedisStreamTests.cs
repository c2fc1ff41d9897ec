using System.Text;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Redis;

/// <summary>What involves the cluster or differs from Redis. The differential scenario compares the rest.</summary>
public sealed class RedisStreamTests(SecureCluster secure) : IAsyncLifetime
{
    private ContractUser _user = null!;
    private RespClient _redis = null!;

    private string Key => $"{_user.Name}:eu";

    private string Topic => QueueName.Resolve(Key);

    public async ValueTask InitializeAsync()
    {
        _user = await ContractUser.CreateAsync(secure);
        var groups = new AclEntry(
            $"User:{_user.Name}", AclResourceType.Subscription, QueueNames.PrefixOf(Key), AclOperation.All);
        await secure.Admin.Security.AddAclsAsync([groups with { IsPrefix = true }], _user.Token);
        await secure.Cluster.SyncAsync();
        _redis = await RespClient.ConnectAsync(_user);
    }

    public ValueTask DisposeAsync()
    {
        _redis.Dispose();
        return _user.DisposeAsync();
    }

    [Fact]
    public async Task Stream_RefusesEveryWayOfAddingPartitions()
    {
        await _redis.RunAsync($"XADD {Key} * a 1");
        await secure.Cluster.SyncAsync();
        var (admin, token) = (secure.Admin, _user.Token);
        Func<Task>[] ways =
        [
            () => admin.GrowTopicAsync(Topic, 2, cancellationToken: token),
            () => admin.ForceGrowTopicAsync(Topic, 2, cancellationToken: token),
            () => admin.ResizeTopicAsync(Topic, 2, cancellationToken: token),
            () => admin.ForceResizeTopicAsync(Topic, 2, cancellationToken: token),
        ];

        foreach (var way in ways)
        {
            Assert.Contains("it is a Redis stream", (await Assert.ThrowsAsync<ClusterLogException>(way)).Message);
        }
    }

    [Fact]
    public async Task NativeTopic_WithARedisGroup_GrowsOnlyByForce()
    {
        var (admin, token) = (secure.Admin, _user.Token);
        await admin.CreateTopicAsync(Topic, 1, cancellationToken: token);
        await secure.Cluster.SyncAsync();
        await _redis.RunAsync($"XGROUP CREATE {Key} billing 0");
        await secure.Cluster.SyncAsync();

        var refusal = await Assert.ThrowsAsync<ClusterLogException>(
            () => admin.GrowTopicAsync(Topic, 2, cancellationToken: token));

        Assert.Contains("Redis consumer group", refusal.Message);
        await admin.ForceGrowTopicAsync(Topic, 2, cancellationToken: token);
    }

    [Fact]
    public async Task Pipeline_OfWritesErrorsAndReads_AnswersInOrderAndReadsItsWrites()
    {
        var replies = await _redis.PipeAsync(
            $"XADD {Key} NOMKSTREAM * a 0", $"XADD {Key} MAXLEN 1 * a 1", $"XADD {Key} MAXLEN 1 * a 2",
            $"XADD {Key} * a 3", $"XADD {Key} 5-5 a 4", $"XADD {Key} * a 5", $"XRANGE {Key} - +", "WAIT 1 0");

        Assert.Equal("nil", replies[0]);
        Assert.StartsWith("-ERR Explicit IDs", replies[4]);
        Assert.Equal($"[[{replies[2]} [a 2]] [{replies[3]} [a 3]] [{replies[5]} [a 5]]]", replies[6]);
        Assert.Equal(":1", replies[7]);
    }

    [Fact]
    public async Task Group_ThroughDifferentBrokers_KeepsPendingEntriesAndShowsItsNames()
    {
        using var other = await RespClient.ConnectAsync(_user, broker: 2);
        Assert.Equal("+OK", await _redis.RunAsync($"XGROUP CREATE {Key} a:b $ MKSTREAM"));
        var reading = other.RunAsync($"XREADGROUP GROUP a:b ann BLOCK 0 STREAMS {Key} >");
        var id = await _redis.RunAsync($"XADD {Key} * job 1");

        Assert.Equal($"[[{Key} [[{id} [job 1]]]]]", await reading);
        Assert.Equal(
            [
                $"[:1 {id} {id} [[ann 1]]]", $"[0-0 [[{id} [job 1]]] []]", ":0", ":1",
                ":1", $"[[{Key} [[{id} nil]]]]", ":1",
            ],
            await _redis.PipeAsync(
                $"XPENDING {Key} a:b", $"XAUTOCLAIM {Key} a:b bob 0 0", $"XACK {Key} a:b 7-0", $"XLEN {Key}",
                $"XTRIM {Key} MAXLEN 0", $"XREADGROUP GROUP a:b bob STREAMS {Key} 0", $"XACK {Key} a:b {id}"));
        Assert.StartsWith("[[name a:b consumers :2 pending :0", await other.RunAsync($"XINFO GROUPS {Key}"));
        var names = await secure.Admin.Queues.ListNamesAsync(_user.Token);
        Assert.Equal(new(Key), names[Topic]);
        var listed = await secure.Admin.Queues.DescribeAsync(QueueName.Resolve("a:b", Key), _user.Token);
        Assert.Equal(("a:b", Key, QueueProtocol.Redis), (listed.Name, listed.VirtualHost, listed.Protocol));
        await secure.Admin.Snapshots.CreateAsync(_user.Name, QueueName.Resolve("a:b", Key), null, _user.Token);
        Assert.DoesNotContain("_snapshot", await other.RunAsync($"XINFO GROUPS {Key}"));
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Zstd)]
    public async Task GroupReads_InPooledFramesAtOnce_ReturnTheirOwnEntries(CompressionType compression)
    {
        const int Readers = 4, Pages = 3, PageEntries = 150;
        Assert.Equal("+OK", await _redis.RunAsync($"XGROUP CREATE {Key} g $ MKSTREAM"));
        var random = new Random(1);
        var values = Enumerable.Range(0, Readers * Pages * PageEntries).Select(_ => random.GetHexString(1500)).ToList();
        await using var producer = secure.Cluster.Client.CreateProducer(new() { Compression = compression });
        await Task.WhenAll(values.Select(async value =>
            await producer.ProduceAsync(new(Topic, Encoding.ASCII.GetBytes(value)), _user.Token)));

        var replies = await Task.WhenAll(Enumerable.Range(0, Readers).Select(async reader =>
        {
            using var client = await RespClient.ConnectAsync(_user);
            var read = $"XREADGROUP GROUP g c{reader} COUNT {PageEntries} STREAMS {Key} >";
            return await client.PipeAsync(Enumerable.Repeat(read, Pages));
        }));

        var entries = replies.SelectMany(static pages => pages)
            .SelectMany(static page => page.Split("[value ").Skip(1).Select(static rest => rest[..1500]));
        Assert.Equal(values.Order(StringComparer.Ordinal), entries.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Add_RightAfterTheExpiryTime_StartsANewStream()
    {
        await _redis.PipeAsync($"XADD {Key} * old 1", $"PEXPIRE {Key} 20");
        var clock = secure.Cluster.Services[0].GetRequiredService<RedisGateway>().Broker.Clock;
        var passedAt = clock.GetUtcNow().AddMilliseconds(21);
        await GatewayCluster.UntilAsync(() => Task.FromResult(clock.GetUtcNow() > passedAt));

        var replies = await _redis.PipeAsync($"XADD {Key} * new 1", $"PTTL {Key}", $"XRANGE {Key} - +");

        Assert.Equal([":-1", $"[[{replies[0]} [new 1]]]"], replies[1..]);
    }

    [Fact]
    public async Task BlockingRead_WhileTheStreamIsDeletedAndCreatedAgain_GetsTheNewEntry()
    {
        using var other = await RespClient.ConnectAsync(_user, broker: 3);
        var old = await _redis.RunAsync($"XADD {Key} * old 1");
        await other.PipeAsync("HELLO 3");
        var reading = other.RunAsync($"XREAD BLOCK 0 STREAMS {Key} {Key}:missing {old} $");

        var replies = await _redis.PipeAsync($"DEL {Key}", $"EXISTS {Key}", $"XADD {Key} * new 1");

        Assert.Equal([":1", ":0"], replies[..2]);
        Assert.Equal($"%[{Key} [[{replies[2]} [new 1]]]]", await reading);
    }

    [Fact]
    public async Task BlockingReads_FromTheEndInOnePipeline_LeaveNoGap()
    {
        var sessions = secure.Cluster.Services[0].GetRequiredService<RedisGateway>().Sessions;
        using var reader = await RespClient.ConnectAsync(_user);
        var session = sessions[long.Parse((await reader.RunAsync("CLIENT ID"))[1..], provider: null)];
        var brief = $"XREAD BLOCK 1 STREAMS {Key} $";
        for (var round = 0; round < 5; round++)
        {
            var second = session.CommandNumber + 2;
            var reading = reader.PipeAsync([.. Enumerable.Repeat(brief, 20), $"XREAD BLOCK 0 STREAMS {Key} $"]);
            await GatewayCluster.UntilAsync(() => Task.FromResult(session.CommandNumber >= second));

            var id = await _redis.RunAsync($"XADD {Key} * wanted 1");

            await GatewayCluster.UntilAsync(async () =>
            {
                await _redis.RunAsync($"XADD {Key} * ends-the-last-read 1");
                return reading.IsCompleted;
            });
            Assert.Single(await reading, reply => reply.Contains($"{id} ", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("XREAD BLOCK 0 STREAMS # $")]
    [InlineData("XREADGROUP GROUP g c BLOCK 0 STREAMS # >")]
    public async Task BlockingRead_OfAClientThatDisconnects_EndsAndTakesNoEntry(string read)
    {
        var sessions = secure.Cluster.Services[0].GetRequiredService<RedisGateway>().Sessions;
        Assert.Equal("+OK", await _redis.RunAsync($"XGROUP CREATE {Key} g $ MKSTREAM"));
        using var blocked = await RespClient.ConnectAsync(_user);
        var session = sessions[long.Parse((await blocked.RunAsync("CLIENT ID"))[1..], provider: null)];
        await blocked.SendAsync(RespClient.Encode(read.Replace("#", Key, StringComparison.Ordinal).Split(' ')));
        await GatewayCluster.UntilAsync(() => Task.FromResult(session.Uses!.All.Any()));

        blocked.Dispose();

        await GatewayCluster.UntilAsync(() => Task.FromResult(!sessions.ContainsKey(session.Id)));
        var id = await _redis.RunAsync($"XADD {Key} * a 1");
        Assert.Contains(id, await _redis.RunAsync($"XREADGROUP GROUP g other STREAMS {Key} >"));
    }

    [Fact]
    public async Task Records_CrossBetweenRedisAndTheNativeClient()
    {
        await _redis.PipeAsync($"XADD {Key} * key k value v", $"XADD {Key} * a \"\n a 2", $"XADD {Key} * a \u00ff");
        await using var producer = secure.Cluster.Client.CreateProducer();
        var json = new ProducerRecord(Topic, """{"n":1,"o":{"p":[]}}"""u8.ToArray());
        foreach (var encoding in new[] { "json", "resp" })
        {
            var header = RecordHeader.Text("redis.fields", encoding);
            await producer.ProduceAsync(json with { Headers = [header] }, _user.Token);
        }

        var stored = (await secure.Cluster.Client.GetLog(Topic).ReadPageAsync(new(), _user.Token)).Records;

        Assert.Equal("k"u8.ToArray(), stored[0].Record.Key!.Value.ToArray());
        Assert.Equal(
            ["v", """{"a":"\"\n","a":"2"}""", "*2\r\n$1\r\na\r\n$1\r\n\u00ff\r\n"],
            stored.Take(3).Select(static one => Encoding.Latin1.GetString(one.Record.Value!.Value.Span)));
        string[] fields =
        [
            "key k value v", "a \"\n a 2", "a \u00ff", """n 1 o {"p":[]}""",
            """value {"n":1,"o":{"p":[]}} header:redis.fields resp""",
        ];
        var entries = stored.Zip(fields, static (one, text) => $"[{one.Id} [{text}]]");
        Assert.Equal($"[{string.Join(' ', entries)}]", await _redis.RunAsync($"XRANGE {Key} - +"));
    }

    [Fact]
    public async Task Keys_OfOtherProtocols_AreStreamsButAreNeitherListedNorFlushed()
    {
        var (single, several, binary) = ($"{_user.Name}-1", $"{_user.Name}-2", $"{_user.Name}-3\u00ff");
        await secure.Admin.CreateTopicAsync(single, 1, cancellationToken: _user.Token);
        await secure.Admin.CreateTopicAsync(several, 2, cancellationToken: _user.Token);
        await _redis.PipeAsync($"XADD {Key} * a 1", $"XADD {single} * a 1");

        Assert.StartsWith("-WRONGTYPE", await _redis.RunAsync($"XADD {several} * a 1"));
        Assert.StartsWith("-NOPERM", await _redis.RunAsync($"XADD {binary} * a 1"));
        Assert.Equal(
            [$"[{Key}]", $"[0 [{Key}]]", "+OK", ":0", "+stream", ":1"],
            await _redis.PipeAsync("KEYS *", "SCAN 0", "FLUSHDB", "DBSIZE", $"TYPE {single}", $"XLEN {single}"));
    }

    [Fact]
    public async Task InfoAndMemoryUsage_CoverTheCallersStreams()
    {
        var replies = await _redis.PipeAsync(
            "INFO keyspace", $"MEMORY USAGE {Key}", $"XADD {Key} * a {new string('x', 5000)}", $"EXPIRE {Key} 5000",
            "INFO keyspace", $"MEMORY USAGE {Key} SAMPLES 0");

        Assert.Equal(["# Keyspace\r\n", "nil"], replies[..2]);
        Assert.Matches(@"^# Keyspace\r\ndb0:keys=1,expires=1,avg_ttl=\d{7}\r\n$", replies[4]);
        Assert.InRange(long.Parse(replies[5][1..], provider: null), 5000, 50_000);
    }

    [Fact]
    public async Task Stream_ThatAddHasCreated_RefusesAFarFutureTimestamp()
    {
        await _redis.RunAsync($"XADD {Key} * a 1");
        await secure.Cluster.SyncAsync();
        await using var producer = secure.Cluster.Client.CreateProducer();
        var future = new ProducerRecord(Topic, "x"u8.ToArray()) { Timestamp = DateTimeOffset.UnixEpoch.AddYears(900) };

        var error = await Assert.ThrowsAnyAsync<ClusterLogException>(
            async () => await producer.ProduceAsync(future, _user.Token));

        Assert.Equal(ErrorCode.InvalidBatch, error.Code);
        Assert.Matches(@"^\d{13}-1$", await _redis.RunAsync($"XADD {Key} * a 2"));
    }

    [Fact]
    public async Task Expire_DeletesTheStreamWithItsGroups()
    {
        await _redis.RunAsync($"XGROUP CREATE {Key} g $ MKSTREAM");

        Assert.Equal(
            [":1", ":0", ":4000000000", ":1", ":-1", ":1"],
            await _redis.PipeAsync(
                $"EXPIREAT {Key} 4000000000", $"EXPIRE {Key} 5 GT", $"EXPIRETIME {Key}", $"PERSIST {Key}", $"TTL {Key}",
                $"PEXPIRE {Key} 300"));

        await GatewayCluster.UntilAsync(async () => await _redis.RunAsync($"TTL {Key}") == ":-2");
        Assert.Equal("+OK", await _redis.RunAsync($"XGROUP CREATE {Key} g $ MKSTREAM"));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Range_BeyondTheReplyBuffer_ReturnsEveryEntry()
    {
        string[] values = ["a", new('b', 16 << 20), new('c', 1 << 20), "d", new('e', 1 << 20), "f"];
        var ids = await _redis.PipeAsync(values.Select(value => $"XADD {Key} * data {value}"));

        var entries = ids.Zip(values, static (id, value) => $"[{id} [data {value}]]");
        Assert.True($"[{string.Join(' ', entries)}]" == await _redis.RunAsync($"XRANGE {Key} - +"));
        Assert.StartsWith("-ERR The command is larger", await _redis.CallAsync("ECHO", new('x', 18 << 20)));
        Assert.Equal(":6", await _redis.RunAsync($"XLEN {Key}"));
    }
}
