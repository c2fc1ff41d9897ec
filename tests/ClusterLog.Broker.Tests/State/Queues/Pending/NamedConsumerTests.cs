using ClusterLog.Broker.Tests.Native;
using ClusterLog.Broker.Tests.Services.Queues;
using ClusterLog.Client;
using ClusterLog.Protocol;
using static ClusterLog.Broker.Tests.State.Queues.Pending.PendingScene;

namespace ClusterLog.Broker.Tests.State.Queues.Pending;

/// <summary>The client's calls, against one broker.</summary>
public sealed partial class NamedConsumerTests(DefaultBroker broker) : IClassFixture<DefaultBroker>, IAsyncDisposable
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly PendingScene _scene = new(broker.Cluster);

    private string Name => _scene.Name;

    private TopicPartition Partition => _scene.Partition;

    public ValueTask DisposeAsync() => _scene.DisposeAsync();

    [Fact]
    public async Task Receive_ByTwoConsumers_LeavesEachRecordPendingUntilItsAck()
    {
        await _scene.CreateAsync(records: 5);
        Assert.Null((await _scene.DescribeAsync()).RecordsRead);

        Assert.Equal("0:a:1 1:a:1", await _scene.ReceiveAsync("a", 2));
        Assert.Equal("2:b:1 3:b:1", await _scene.ReceiveAsync("b", 2));
        Assert.Equal(2, await _scene.AckAsync(3, 0, 0, 4, 99));
        Assert.Equal(0, await _scene.AckAsync(0));

        var summary = await _scene.DescribeAsync();
        Assert.Equal((2, 1, 2), (summary.Count, summary.Lowest?.Value, summary.Highest?.Value));
        Assert.Equal((4, 1, 4), (summary.Position.Value, summary.Lag, summary.RecordsRead));
        Assert.Equal([("a", 1L), ("b", 1L)], summary.Consumers.Select(static one => (one.Name, one.Pending)));
        Assert.Equal("1:a:1 2:b:1", await _scene.ListAsync());
        Assert.Equal("2:b:1", await _scene.ListAsync(new() { Consumer = "b" }));
        Assert.Equal("1:a:1", await _scene.ListAsync(new() { To = new(1) }));
        Assert.Equal("", await _scene.ListAsync(new() { IdleMin = Hour }));
        Assert.Equal(new QueueDepth(1, 0, 0, 2, 0), await _scene.Client.Admin.Queues.CountAsync(Name, Token));
    }

    [Fact]
    public async Task Receive_WhileWaiting_CreatesTheConsumerAndEndsWithARecordOrACancellation()
    {
        await _scene.CreateAsync(records: 0);
        using var cancel = new CancellationTokenSource();
        var (cancelled, served) = (_scene["a"].ReceiveAsync(null, cancel.Token), _scene["b"].ReceiveAsync(null, Token));
        await TestQueue.UntilAsync(async () => (await _scene.DescribeAsync()).Consumers.Count == 2);

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        await _scene.ProduceAsync(1);

        Assert.Equal("0:b:1", Text(await served));
        Assert.Empty(await _scene["a"].ReceiveAsync(new() { Wait = TimeSpan.FromMilliseconds(20) }, Token));
    }

    [Fact]
    public async Task Receive_WithAutoAck_LeavesNothingPending()
    {
        await _scene.CreateAsync(records: 2);

        Assert.Equal("0:a:1 1:a:1", await _scene.ReceiveAsync("a", autoAck: true));

        Assert.Equal(("", ""), (await _scene.ListAsync(), await _scene.ReceiveAsync("a")));
    }

    [Fact]
    public async Task Receive_OfMoreThanFits_ReturnsTheRestToTheQueue()
    {
        await _scene.CreateAsync(records: 0);
        await _scene.ProduceAsync(2, bytes: 100_000);
        await _scene.ProduceAsync(6);

        var first = await _scene["a"].ReceiveAsync(new() { BytesMax = 120_000 }, Token);

        Assert.Equal("0:a:1", Text(first));
        Assert.Equal("1:b:1 2:b:1 3:b:1 4:b:1 5:b:1", await _scene.ReceiveAsync("b", 5));
        Assert.Equal(6, (await _scene.DescribeAsync()).RecordsRead);
    }

    [Fact]
    public async Task ReadPending_AfterATrim_RaisesCountsAndReportsWhatIsGone()
    {
        await _scene.CreateAsync(records: 4);
        await _scene.ReceiveAsync("a", 3);
        await _scene.ReceiveAsync("b");
        await _scene.TrimAsync(1);

        var all = await _scene["a"].ReadAllPendingAsync(Token).ToListAsync(Token);

        Assert.Equal("0:a:1:gone 1:a:2 2:a:2", Text(all));
        Assert.Equal([false, true, true], all.Select(static one => one.Record is not null));
        Assert.Equal("2:a:3", Text(await _scene["a"].ReadPendingAsync(Partition, new(2), 1, Token)));
        Assert.Equal(3, await _scene["b"].AckAsync(all, Token));
    }

    [Fact]
    public async Task ReadPending_OfLargeRecords_TakesSeveralResponses()
    {
        await _scene.CreateAsync(records: 0);
        await _scene.ProduceAsync(6, bytes: 900_000);
        var force = new ClaimOptions { Force = true, Deliveries = 0, OffsetsOnly = true };
        await _scene["a"].ClaimAsync(Partition, Offsets(0, 1, 2, 3, 4, 5), force, Token);

        var all = await _scene["a"].ReadPendingAsync(Partition, Offset.Zero, 10, Token);

        Assert.Equal("0:a:1 1:a:1 2:a:1 3:a:1 4:a:1 5:a:1", Text(all));
    }

    [Fact]
    public async Task Claim_WithOptions_SetsWhatTheyName()
    {
        await _scene.CreateAsync(records: 5);
        await _scene.ReceiveAsync("a", 2);

        Assert.Equal("", await ClaimAsync(new() { IdleMin = Hour }, 0, 1));
        Assert.Equal("1:b:2 0:b:2", await ClaimAsync(new(), 1, 0, 2));
        Assert.Equal("0:b:2", await ClaimAsync(new() { OffsetsOnly = true, Idle = 2 * Hour }, 0));
        Assert.Equal("1:b:7", await ClaimAsync(new() { Deliveries = 7, DeliveredAt = DateTimeOffset.UnixEpoch }, 1));
        Assert.Equal("2:b:2", await ClaimAsync(new() { Force = true, AdvanceTo = new(4) }, 2, 5));

        Assert.Equal("0:b:2 1:b:7", await _scene.ListAsync(new() { IdleMin = Hour }));
        Assert.Equal("4:a:1", await _scene.ReceiveAsync("a"));

        async Task<string> ClaimAsync(ClaimOptions options, params long[] offsets) =>
            Text(await _scene["b"].ClaimAsync(Partition, Offsets(offsets), options, Token));
    }

    [Fact]
    public async Task Claim_ByRacingConsumers_HasOneWinner()
    {
        await _scene.CreateAsync(records: 1);
        await _scene["a"].ClaimAsync(Partition, Offsets(0), new() { Force = true, Idle = 2 * Hour }, Token);

        var claims = await Task.WhenAll(Enumerable.Range(0, 8).Select(i =>
            _scene[$"c{i}"].ClaimAsync(Partition, Offsets(0), new() { IdleMin = Hour }, Token)));

        Assert.Equal(Text([Assert.Single(claims.SelectMany(static one => one))]), await _scene.ListAsync());
    }

    [Fact]
    public async Task ScanAndClaim_OverTrimmedRecords_DropsAndReportsThem()
    {
        await _scene.CreateAsync(records: 4);
        await _scene.ReceiveAsync("a");
        await _scene.TrimAsync(1);

        var scan = await _scene["b"].ScanAndClaimAsync(Partition, TimeSpan.Zero, new() { RecordsMax = 2 }, Token);

        Assert.Equal(("1:b:2", 2), (Text(scan.Claimed), scan.Next?.Value));
        Assert.Equal(Offsets(0), scan.Gone);
        Assert.Equal("1:c:3 2:c:2 3:c:2", Text(await _scene["c"].ClaimIdleAsync(default, Token).ToListAsync(Token)));
    }

    [Fact]
    public async Task Consumers_CreatedAndDeleted_ReportWhatChanged()
    {
        await _scene.CreateAsync(records: 2);

        Assert.True(await _scene.Admin.CreateConsumerAsync(Name, Partition, "a", Token));
        Assert.False(await _scene.Admin.CreateConsumerAsync(Name, Partition, "a", Token));
        await _scene.ReceiveAsync("a");
        Assert.Equal(2, await _scene.Admin.DeleteConsumerAsync(Name, Partition, "a", Token));
        Assert.Equal(0, await _scene.Admin.DeleteConsumerAsync(Name, Partition, "a", Token));

        Assert.Empty((await _scene.DescribeAsync()).Consumers);
        Assert.Equal("", await _scene.ReceiveAsync("b"));
    }

    [Fact]
    public async Task SetPosition_Backwards_KeepsPendingRecordsUntilTheyAreDeliveredAgain()
    {
        await _scene.CreateAsync(records: 3);
        await _scene.ReceiveAsync("a");
        await _scene["a"].ReadPendingAsync(Partition, Offset.Zero, 10, Token);

        Assert.Equal(1, (await _scene.Admin.SetPositionAsync(Name, Partition, new(1), 40, Token)).Value);

        Assert.Equal("1:b:1", await _scene.ReceiveAsync("b", 1));
        Assert.Equal("0:a:2 1:b:1 2:a:2", await _scene.ListAsync());
        Assert.Equal(41, (await _scene.DescribeAsync()).RecordsRead);
        Assert.Equal(3, (await _scene.Admin.SetPositionAsync(Name, Partition, new(long.MaxValue), null, Token)).Value);
        Assert.Equal(3, (await _scene.DescribeAsync()).Count);
    }

    [Fact]
    public async Task Calls_WithBadInput_FailAndChangeNothing()
    {
        await _scene.CreateAsync(records: 1);
        var many = Enumerable.Range(0, 10_001).Select(static i => new Offset(i));

        await FailsAsync(ErrorCode.InvalidArgument, () => _scene.ReceiveAsync(new string('é', 129)));
        await Assert.ThrowsAnyAsync<ArgumentException>(() => _scene["a"].ClaimAsync(Partition, many, null, Token));
        await FailsAsync(ErrorCode.UnknownSubscription, () => _scene.Admin.AckAsync("other", Partition, [], Token));
        Assert.Equal(0, await _scene.Admin.AckAsync(Name, Partition, [.. many, new(-1), new(long.MaxValue)], Token));
        Assert.Empty(await _scene["a"].ClaimAsync(Partition, Offsets(long.MaxValue), new() { Force = true }, Token));

        Assert.Equal($"0:{new string('é', 128)}:1", await _scene.ReceiveAsync(new string('é', 128)));
    }

    private static async Task FailsAsync(ErrorCode code, Func<Task> call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<ClusterLogException>(call)).Code);
}
