using ClusterLog.Broker.State.Partitions;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Redis.Sessions;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Redis;

/// <summary>Commands on an acknowledged entry that follows a record of another client's open transaction.</summary>
public sealed class RedisOpenTransactionTests(SecureCluster secure) : IAsyncLifetime
{
    private ContractUser _user = null!;
    private RespClient _redis = null!;
    private TransactionalProducer _producer = null!;

    private string Key => _user.Name;

    public async ValueTask InitializeAsync()
    {
        _user = await ContractUser.CreateAsync(secure);
        _redis = await RespClient.ConnectAsync(_user);
        _producer = secure.Cluster.Client.CreateTransactionalProducer(Key);
        Assert.Equal("+OK", await _redis.RunAsync($"XGROUP CREATE {Key} g $ MKSTREAM"));
        await secure.Cluster.SyncAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _redis.Dispose();
        await _producer.DisposeAsync();
        await _user.DisposeAsync();
    }

    [Fact]
    public async Task Commands_BehindAShortTransaction_WaitForItAndSeeTheEntry()
    {
        (string Command, string Reply)[] cases =
        [
            ("XREADGROUP GROUP g c STREAMS KEY >", "[[KEY [[ID [n 1]]]]]"),
            ("XRANGE KEY ID ID", "[[ID [n 1]]]"),
            ("XLEN KEY", ":3"),
            ("XDEL KEY ID", ":1"),
            ("XTRIM KEY MAXLEN 0", ":4"),
            ("XGROUP CREATE KEY late $", "+OK"),
        ];
        foreach (var (command, reply) in cases)
        {
            await using var open = await _producer.BeginTransactionAsync(_user.Token);
            await open.ProduceAsync(new(Key, "open"u8.ToArray()), _user.Token);
            var id = await _redis.RunAsync($"XADD {Key} * n 1");

            // The test must not depend on how long the abort takes.
            var untilMs = TimeProvider.System.GetMilliseconds() + (long)ContractUser.Patience.TotalMilliseconds;
            await UntilLeaderAsync(led => (led.Transactions!.Oldest!.AwaitedUntilMs = untilMs) is not null);
            await _redis.SendAsync(RespClient.Encode(Fill(command).Split(' ')));
            await UntilLeaderAsync(static led => led.Waits.Count > 0);
            await open.AbortAsync(_user.Token);

            Assert.Equal(Fill(reply), await _redis.ReadAsync());

            string Fill(string text) =>
                text.Replace("ID", id, StringComparison.Ordinal).Replace("KEY", Key, StringComparison.Ordinal);
        }

        Assert.Equal("nil", await _redis.RunAsync($"XREADGROUP GROUP late c STREAMS {Key} >"));
    }

    [Fact]
    public async Task Commands_BehindALongTransaction_ReadUpToItAndDeleteAfterIt()
    {
        await using var open = await _producer.BeginTransactionAsync(_user.Token);
        await open.ProduceAsync(new(Key, "open"u8.ToArray()), _user.Token);
        var id = await _redis.RunAsync($"XADD {Key} * n 1");

        Assert.Equal([":0", "[]", ":0"], await _redis.PipeAsync($"XLEN {Key}", $"XRANGE {Key} - +", $"XDEL {Key} 5-1"));

        await EndWaitAsync();
        await _redis.SendAsync(RespClient.Encode("XDEL", Key, id));

        // A second attempt shows that the first was refused.
        await EndWaitAsync();
        await EndWaitAsync();
        await open.AbortAsync(_user.Token);

        Assert.Equal(":1", await _redis.ReadAsync());
        Assert.Equal(":0", await _redis.RunAsync($"XLEN {Key}"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task BlockingRead_OvertakenWhileItLooksForTheEnd_GetsOnlyTheLaterEntry(int writersBroker)
    {
        using var writer = await RespClient.ConnectAsync(_user, broker: writersBroker);
        using var reader = await RespClient.ConnectAsync(_user);
        var sessions = secure.Cluster.Services[0].GetRequiredService<RedisGateway>().Sessions;
        var session = sessions[long.Parse((await reader.RunAsync("CLIENT ID"))[1..], provider: null)];
        await using var open = await _producer.BeginTransactionAsync(_user.Token);
        await open.ProduceAsync(new(Key, "open"u8.ToArray()), _user.Token);
        await _redis.RunAsync($"XADD {Key} * earlier 1");
        var untilMs = TimeProvider.System.GetMilliseconds() + (long)ContractUser.Patience.TotalMilliseconds;
        await UntilLeaderAsync(led => (led.Transactions!.Oldest!.AwaitedUntilMs = untilMs) is not null);
        var reading = reader.RunAsync($"XREAD BLOCK 10000 STREAMS {Key} $");
        await UntilLeaderAsync(static led => led.Waits.Count > 0);

        // Ids tell only the millisecond.
        var arrivedMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await GatewayCluster.UntilAsync(() =>
            Task.FromResult(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() > arrivedMs + 1));
        var id = await writer.RunAsync($"XADD {Key} * later 1");
        Assert.False(session.IsBlocked);
        await open.AbortAsync(_user.Token);

        Assert.Equal($"[[{Key} [[{id} [later 1]]]]]", await reading);
    }

    [Fact]
    public async Task BlockingRead_ArrivesWhileItsConnectionsXaddWaits_StartsAfterThatEntry()
    {
        var key = $"{Key}:new";
        var read = RespClient.Encode("XREAD", "BLOCK", "1", "STREAMS", key, "$");

        await _redis.SendAsync(RespClient.Encode("XADD", key, "*", "n", "1") + read[..^1]);
        await _redis.SendAsync(read[^1..]);

        Assert.Matches("^[0-9]+-0$", await _redis.ReadAsync());
        Assert.Equal("nil", await _redis.ReadAsync());
    }

    /// <summary>Waits until a call has set the transaction's deadline. Then clears that, and ends the wait.</summary>
    private Task EndWaitAsync() => UntilLeaderAsync(static led =>
    {
        var open = led.Transactions!.Oldest!;
        var wasAwaited = open.AwaitedUntilMs is not null;
        open.AwaitedUntilMs = null;
        led.Waits.WakeAll();
        return wasAwaited;
    });

    private Task UntilLeaderAsync(Func<Partition, bool> condition) => GatewayCluster.UntilAsync(async () =>
    {
        var group = secure.Cluster.Brokers[0].Metadata.Snapshot.FindPartition(Key, 0)!.Group;
        var answers = await Task.WhenAll(secure.Cluster.Brokers.Select(broker => broker.Shards.AskAsync(
            group, shard => shard.Find(group) is { IsReadyToServe: true, Machine: Partition led } && condition(led))));
        return answers.Contains(true);
    });
}
