using System.Globalization;
using ClusterLog.Client.Spool;
using ClusterLog.Protocol;
using static ClusterLog.Client.Testing.Tests.Spooling.SpoolFixture;

namespace ClusterLog.Client.Testing.Tests.Spooling;

[Trait("Category", "Sweep")]
public sealed class SpoolForwardingTests : IAsyncLifetime
{
    private readonly SpoolFixture _fixture = new();
    private TestCluster _cluster = null!;
    private ClusterLogClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(cancellationToken: Cancelled);
        _client = _cluster.CreateClient();
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
        await _fixture.DisposeAsync();
    }

    [Fact]
    public async Task Outage_FillsTheSpool_ThenForwardsInOrderAndReclaimsSpace()
    {
        await CreateAsync(3, "deduplication.window", "0");
        _fixture.Options = _fixture.Options with { BytesMax = 18_000_000, Compression = CompressionType.Snappy };
        await using var spool = await _fixture.OpenAsync(_client);
        await _cluster.KillBrokerAsync();
        var appends = Enumerable.Range(0, 200).Select(i => spool.AppendAsync(Numbered(i, 100_000), Cancelled).AsTask()).ToArray();
        await appends[178];
        Assert.False(appends[179].IsCompleted);

        await _cluster.StartBrokerAsync(cancellationToken: Cancelled);
        await Task.WhenAll(appends);
        await spool.DrainAsync(Cancelled);

        await AssertStoredAsync(Enumerable.Range(0, 200));
        Assert.Equal(new SpoolStatus(200, 0, 0, TimeSpan.Zero, 0, null), spool.GetStatus());
        Assert.Single(Directory.GetDirectories(_fixture.PathOf("segments")));
    }

    [Fact]
    public async Task Round_PlannedBeforeAGrowth_StoresEachRecordOnceAndNoneBehindTheSplit()
    {
        await CreateAsync(1, "max.record.bytes", "2048");
        var records = Enumerable.Range(0, 64).Select(i => Numbered(i, i is 9 or 40 ? 4_000 : 0) with
        {
            Key = BitConverter.GetBytes(i % 16),
        });
        await _fixture.FillAsync(records);

        // The topic grows in the middle of the bisection. The second state is what a crash leaves of the next plan.
        List<byte[]> states = [];
        var state = _fixture.PathOf("spool.state");
        _fixture.Options = _fixture.Options with
        {
            OnRejected = _ =>
            {
                states.Add(File.ReadAllBytes(state));
                _client.Admin.GrowTopicAsync("t", 4, cancellationToken: Cancelled).GetAwaiter().GetResult();
            },
        };
        await _fixture.DrainAsync(_cluster);
        await File.WriteAllBytesAsync(state, states[1], Cancelled);
        await _fixture.DrainAsync(_cluster);

        ConsumeOptions whole = new() { Topic = "t", UntilEnd = true };
        var stored = await _client.ConsumeAsync(whole, Cancelled).ToListAsync(Cancelled);
        var byNumber = stored.ToDictionary(one => int.Parse(one.Value!.Value.Span, CultureInfo.InvariantCulture));
        Assert.Equal(Enumerable.Range(0, 64).Except([9, 40]), byNumber.Keys.Order());
        Assert.All(Enumerable.Range(0, 9), number => Assert.Equal(0, byNumber[number].Partition.Partition));
        var later = byNumber.Where(one => one.Key > 9).ToLookup(one => one.Key % 16, one => one.Value.Partition);
        Assert.Equal(4, later.Select(ofKey => Assert.Single(ofKey.Distinct())).Distinct().Count());
    }

    [Theory]
    [InlineData("delete")]
    [InlineData("compact")]
    public async Task RepeatedRound_AfterBrokerRestartAndAddedPartitions_StoresNothingTwice(string cleanup)
    {
        await CreateAsync(2, "cleanup", cleanup);
        var records = Enumerable.Range(0, 300)
            .Select(i => cleanup == "compact" || i % 2 == 0 ? Numbered(i) with { Key = BitConverter.GetBytes(i) } : Numbered(i));
        await _fixture.FillAsync([.. records, Numbered(-1) with { Partition = 99 }]);

        // The state in the middle of a round is what a crash before its end leaves behind.
        var (state, backup) = (_fixture.PathOf("spool.state"), _fixture.PathOf("backup"));
        _fixture.Options = _fixture.Options with { OnRejected = _ => File.Copy(state, backup) };
        await _fixture.DrainAsync(_cluster);
        File.Move(backup, state, overwrite: true);
        await _client.Admin.ForceResizeTopicAsync("t", partitions: 5, cancellationToken: Cancelled);
        await _cluster.KillBrokerAsync();
        await _cluster.StartBrokerAsync(cancellationToken: Cancelled);

        Assert.Equal(1, (await _fixture.DrainAsync(_cluster)).Rejected);
        await AssertStoredAsync(Enumerable.Range(0, 300));
        Assert.Single(Directory.GetFiles(_fixture.PathOf("rejected/t")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task InterruptedBisection_TopicAlteredOrRecreated_StoresEachRecordOnce(bool recreate)
    {
        await CreateAsync(1, "max.record.bytes", "2000");
        await _fixture.FillAsync(Enumerable.Range(0, 20).Select(i => Numbered(i, i is 3 or 13 ? 3000 : 0)));
        _fixture.Options = _fixture.Options with { RejectedBytesMax = 1 };
        await using (var spool = await _fixture.OpenAsync(_client))
        {
            await UntilAsync(() => spool.GetStatus().Error is ClusterLogException { Code: ErrorCode.StorageFull });
        }

        await AssertStoredAsync(Enumerable.Range(0, 13).Where(i => i != 3));
        await _client.Admin.AlterTopicAsync("t", new Dictionary<string, string> { ["max.record.bytes"] = "9000" }, Cancelled);
        if (recreate)
        {
            await _client.Admin.DeleteTopicAsync("t", Cancelled);
            await CreateAsync(2, "cleanup", "delete");
        }

        await _fixture.DrainAsync(_cluster);
        await AssertStoredAsync(Enumerable.Range(0, 20).Where(i => recreate || i != 3));
    }

    [Fact]
    public async Task RefusedRecords_AreSetAsideAndReported_AndTheRestIsStored()
    {
        await CreateAsync(1, "cleanup", "compact");
        var rejected = new List<RejectedRecord>();
        _fixture.Options = _fixture.Options with { MissingTopicTimeout = TimeSpan.Zero, OnRejected = rejected.Add, RecordBytesMax = 8 << 20 };
        await _fixture.FillAsync([
            Keyed(0), Numbered(1), Keyed(2) with { MessageId = "id" }, Keyed(3) with { Topic = "missing" }, Numbered(4, (8 << 20) - 50), Keyed(5)]);

        await _fixture.DrainAsync(_cluster);

        await AssertStoredAsync([0, 5]);
        Assert.Equal(
            ["1 KeyRequired", "2 InvalidBatch", "3 UnknownTopic", "4 RecordTooLarge"], rejected.Select(r => $"{r.Sequence} {r.Error.Code}").Order());
        Assert.All(rejected, r => Assert.Contains($"\"value\":\"{r.Sequence}", File.ReadAllText(r.Path), StringComparison.Ordinal));

        static ProducerRecord Keyed(int i) => Numbered(i) with { Key = BitConverter.GetBytes(i) };
    }

    [Fact]
    public async Task TopicCreatedLate_GetsRecordsWithAllTheirFields()
    {
        await using var spool = await _fixture.OpenAsync(_client);
        var time = DateTimeOffset.UnixEpoch.AddDays(1);
        var record = Numbered(0) with { Timestamp = time, Priority = 3, RoutingKey = "a.b", MessageId = "m", Headers = [RecordHeader.Text("h", "v")] };
        await spool.AppendAsync(record, Cancelled);
        await UntilAsync(() => spool.GetStatus().Error is ClusterLogException { Code: ErrorCode.UnknownTopic });
        await CreateAsync(3, "cleanup", "delete");
        await spool.AppendAsync(record, Cancelled);
        await spool.DrainAsync(Cancelled);

        var stored = Assert.Single(await AssertStoredAsync([0]));
        Assert.Equal((time, 3, "a.b", "m", "v"), (stored.Timestamp, (int)stored.Priority, stored.RoutingKey, stored.MessageId, stored.GetHeader("h")));
    }

    private Task<TopicDescription> CreateAsync(int partitions, string setting, string value) => _client.Admin.CreateTopicAsync(
        "t", new CreateTopicOptions { Partitions = partitions, Config = new Dictionary<string, string> { [setting] = value } }, Cancelled);

    private async Task<List<ConsumedRecord>> AssertStoredAsync(IEnumerable<int> expected)
    {
        await using var client = _cluster.CreateClient();
        var records = await client.ConsumeAsync(new ConsumeOptions { Topic = "t", UntilEnd = true }, Cancelled).ToListAsync(Cancelled);
        var partitions = records.ToLookup(record => record.Partition, record => int.Parse(record.Value!.Value.Span, CultureInfo.InvariantCulture));
        Assert.All(partitions, numbers => Assert.Equal(numbers.Order(), numbers));
        Assert.Equal(expected, partitions.SelectMany(numbers => numbers).Order());
        return records;
    }
}
