using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>
/// A subscription with key order on a topic that grows. Records are written as "key:value", to the partition that the
/// test names. Most receives do not wait, so these tests also check that an empty answer means the end.
/// </summary>
public sealed class GrownQueueTests : IAsyncDisposable
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private TestCluster _cluster = null!;
    private ClusterLogClient _client = null!;
    private Worker _worker = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _worker.DisposeAsync();
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact(Timeout = 120_000)]
    public async Task Receive_WhileTheParentHasADelayedRecord_GetsAllKeys()
    {
        await StartAsync();
        await ProduceAsync(0, [Record("a:tomorrow") with { DeliverAfter = Day }]);
        await GrowAsync(2);
        await ProduceAsync(1, "a:1", "b:1");

        Assert.Equal(["a:1", "b:1"], await DrainAsync());
        Assert.Null((await DescribeAsync(1)).Wait);
    }

    [Theory(Timeout = 120_000)]
    [InlineData("leased")]
    [InlineData("retried")]
    [InlineData("parked")]
    public async Task Receive_WhileTheParentHasAnUnfinishedRecord_GetsAllButItsKey(string state)
    {
        await StartAsync();
        await ProduceAsync(0, "a:1", "keyless");
        var held = await ReceiveAsync(2);
        await (state switch
        {
            "retried" => _worker.ReleaseAsync(held, TimeSpan.FromHours(1), Cancel),
            "parked" => _worker.RejectAsync(held, cancellationToken: Cancel),
            _ => Task.CompletedTask,
        });
        await GrowAsync(2);
        await ProduceAsync(1, "a:2", "b:1", "free");

        Assert.Equal(["b:1", "free"], await DrainAsync());
        var child = await DescribeAsync(1);
        Assert.Equal((new ParentWait(0, new Offset(2)), true), (child.Wait, child.WaitsPerKey));

        await _client.Admin.SeekSubscriptionAsync(
            "s", StartPosition.Latest, new() { Partition = 0, SkipEarlier = true }, Cancel);
        Assert.Equal(["a:2"], await DrainAsync());
        Assert.Null((await DescribeAsync(1)).Wait);
    }

    [Fact(Timeout = 120_000)]
    public async Task Receive_WhileABacklogBeyondTheWindowsIsStuckBehindOneKey_GetsTheOtherKeys()
    {
        await StartAsync();
        await ProduceAsync(0, [.. Enumerable.Repeat("a:1", new BacklogSizes().ReadyMax + 1_000), "b:1"]);
        Assert.Equal("a:1", Text(Assert.Single(await ReceiveAsync(1))));
        await GrowAsync(2);
        await ProduceAsync(1, "a:2", "b:2", "c:1");

        var drained = await DrainAsync();

        Assert.Equal(["b:1", "b:2", "c:1"], drained.Order());
        Assert.Equal(["b:1", "b:2"], drained.Where(static text => text[0] == 'b'));
    }

    [Fact(Timeout = 120_000)]
    public async Task Receive_WithMoreUnfinishedKeysThanAListHas_WaitsUntilThereAreFewer()
    {
        await StartAsync();
        await ProduceAsync(0, [.. Enumerable.Range(0, HeldKeys.Max + 1).Select(static key => $"{key}:1")]);
        var held = await ReceiveAsync(HeldKeys.Max + 1);
        await GrowAsync(2);
        await ProduceAsync(1, $"{HeldKeys.Max}:2", "other:1");

        Assert.Empty(await DrainAsync());
        Assert.True(await DescribeAsync(1) is { Wait.Parent: 0, WaitsPerKey: false });
        await _worker.AckAsync([held[0]], Cancel);
        Assert.Equal(["other:1"], await DrainAsync());
    }

    [Fact(Timeout = 120_000)]
    [Trait("Category", "Sweep")]
    public async Task Receive_AfterTwoGrowthsAndASeek_KeepsEachKeyInOrder()
    {
        await StartAsync();
        await ProduceAsync(0, "a:1", "b:1");
        var held = await ReceiveAsync(1);
        await GrowAsync(2);
        await ProduceAsync(1, "b:2", "c:1");
        await GrowAsync(4);
        await ProduceAsync(3, "a:2", "b:3", "c:2");

        Assert.Equal(["b:1", "b:2", "b:3", "c:1", "c:2"], ByKey(await DrainAsync()));
        Assert.Equal(0, (await DescribeAsync(3)).Wait!.Parent);
        await _worker.AckAsync(held, Cancel);
        Assert.Equal(["a:2"], await DrainAsync());

        await _client.Admin.SeekSubscriptionAsync("s", StartPosition.Earliest, cancellationToken: Cancel);
        Assert.Equal(["a:1", "a:2", "b:1", "b:2", "b:3", "c:1", "c:2"], ByKey(await DrainAsync()));
    }

    [Fact(Timeout = 120_000)]
    [Trait("Category", "Sweep")]
    public async Task Receive_OfRecordsWithTheSameDelay_GetsTheParentsFirst()
    {
        await StartAsync();
        var dueAt = TimeProvider.System.GetUtcNow().AddSeconds(7);
        await ProduceAsync(0, [Record("a:1") with { DeliverAt = dueAt }]);
        await GrowAsync(2);
        await ProduceAsync(1, [Record("a:2") with { DeliverAt = dueAt }, Record("b:1")]);

        var first = await ReceiveAsync(2);

        Assert.Equal(["a:1", "b:1"], first.Select(Text).Order());
        Assert.Empty(await DrainAsync());
        await _worker.AckAsync(first, Cancel);
        Assert.Equal(["a:2"], await DrainAsync());
    }

    [Theory(Timeout = 120_000)]
    [Trait("Category", "Sweep")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Receive_OfAnOvertakenDelayedRecord_WaitsUntilTheChildHasFinishedItsKey(bool isRescheduled)
    {
        await StartAsync();
        var delay = isRescheduled ? Day : TimeSpan.FromSeconds(10);
        await ProduceAsync(0, [Record("a:1") with { DeliverAfter = delay }]);
        await ProduceAsync(0, [Record("b:1") with { DeliverAfter = delay }]);
        await GrowAsync(2);
        await ProduceAsync(1, "a:2");
        var overtaking = await ReceiveAsync(1);
        Assert.Equal("a:2", Text(overtaking[0]));
        for (var offset = 0; isRescheduled && offset < 2; offset++)
        {
            var delayed = DelayedRecord.At(new("t", 0), new(offset));
            await _client.Admin.Delays.RescheduleAsync(delayed, TimeSpan.Zero, Cancel);
        }

        Assert.Equal("b:1", Text(Assert.Single(await _worker.ReceiveAsync(2, Minute, Cancel))));
        await ProduceAsync(1, "a:3");
        Assert.Empty(await DrainAsync());
        await _worker.AckAsync(overtaking, Cancel);
        Assert.Equal(["a:1", "a:3"], await DrainAsync());
    }

    [Fact(Timeout = 120_000)]
    [Trait("Category", "Sweep")]
    public async Task Receive_AfterEachLeaderHasStopped_StillHoldsOnlyThatKey()
    {
        await StartAsync(brokers: 3);
        await ProduceAsync(0, "a:1", "a:2");
        await _worker.ReleaseAsync(await ReceiveAsync(1), TimeSpan.FromHours(1), Cancel);
        await GrowAsync(2);
        await ProduceAsync(1, "a:3");
        for (var broker = 1; broker <= 3; broker++)
        {
            await _cluster.StopBrokerAsync(broker);
            await ProduceAsync(1, $"b:{broker}");
            Assert.Equal([$"b:{broker}"], await DrainAsync());
            await _cluster.StartBrokerAsync(broker, Cancel);
            await _cluster.WaitUntilReadyAsync(Cancel);
        }
    }

    [Fact(Timeout = 120_000)]
    public async Task Receive_WhileTheParentHasAnOpenTransaction_WaitsForItsEnd()
    {
        await StartAsync();
        await using var producer = _client.CreateTransactionalProducer("tx");
        await using var transaction = await producer.BeginTransactionAsync(Cancel);
        await transaction.ProduceAsync(Record("a:1"), Cancel);
        await GrowAsync(2);
        await ProduceAsync(1, "a:2", "b:1");
        Assert.Empty(await DrainAsync());

        await transaction.CommitAsync(Cancel);

        Assert.Equal(["a:1", "b:1"], (await ReceiveAsync(2)).Select(Text).Order());
        Assert.Empty(await DrainAsync());
    }

    [Fact(Timeout = 120_000)]
    public async Task Receive_BelowTheFeatureLevel_WaitsForAllRecordsOfTheParent()
    {
        await StartAsync(level: FeatureLevel.ExactGrowth - 1);
        await ProduceAsync(0, "a:1");
        var held = await ReceiveAsync(1);
        await GrowAsync(2);
        await ProduceAsync(1, "a:2", "b:1");

        Assert.Empty(await DrainAsync());
        Assert.True(await DescribeAsync(1) is { Wait.Parent: 0, WaitsPerKey: false });
        await _worker.AckAsync(held, Cancel);
        Assert.Equal(["a:2", "b:1"], await DrainAsync());
    }

    private static ProducerRecord Record(string text) => new("t", Encoding.UTF8.GetBytes(text))
    {
        Key = text.Split(':') is [var key, _] ? Encoding.UTF8.GetBytes(key) : (ReadOnlyMemory<byte>?)null,
    };

    private static string Text(LeasedRecord leased) => Encoding.UTF8.GetString(leased.Record.Value!.Value.Span);

    /// <summary>The sort is stable, so each key's records stay in the order of their delivery.</summary>
    private static IEnumerable<string> ByKey(List<string> texts) => texts.OrderBy(static text => text[0]);

    private async Task StartAsync(int brokers = 1, int level = FeatureLevel.ExactGrowth)
    {
        _cluster = await TestCluster.StartAsync(brokers, Cancel, options =>
        {
            options.FeatureLevelMax = level;
            options.Topics.GrowthQuietTime = TimeSpan.FromMilliseconds(100);
        });
        await _cluster.WaitUntilLevelAsync(level, Cancel);
        _client = _cluster.CreateClient();
        await _client.Admin.CreateTopicAsync("t", 1, brokers, Cancel);
        var settings = new Dictionary<string, string> { ["order"] = "key", ["dead.keys"] = "park", ["lease"] = "1h" };
        await _client.Admin.CreateSubscriptionAsync("s", "t", new() { Settings = settings }, Cancel);
        _worker = _client.OpenWorker("s", new() { InFlightMax = 2 * HeldKeys.Max });
    }

    private Task GrowAsync(int partitions) => _client.Admin.GrowTopicAsync("t", partitions, cancellationToken: Cancel);

    private Task ProduceAsync(int partition, params string[] texts) =>
        ProduceAsync(partition, Array.ConvertAll(texts, Record));

    private async Task ProduceAsync(int partition, ProducerRecord[] records)
    {
        await using var producer = _client.CreateProducer();
        await Task.WhenAll(records.Select(
            async record => await producer.ProduceAsync(record with { Partition = partition }, Cancel)));
    }

    private async Task<List<LeasedRecord>> ReceiveAsync(int count)
    {
        List<LeasedRecord> received = [];
        while (received.Count < count)
        {
            received.AddRange(await _worker.ReceiveAsync(count - received.Count, Minute, Cancel));
        }

        return received;
    }

    /// <summary>As `subscription consume` does, it stops at the first empty answer.</summary>
    private async Task<List<string>> DrainAsync()
    {
        List<string> texts = [];
        await using var worker = _client.OpenWorker("s");
        while (await worker.ReceiveAsync(100, TimeSpan.Zero, Cancel) is { Count: > 0 } records)
        {
            texts.AddRange(records.Select(Text));
            await worker.AckAsync(records, Cancel);
        }

        return texts;
    }

    private async Task<SubscriptionProgress> DescribeAsync(int partition) =>
        (await _client.Admin.DescribeSubscriptionAsync("s", Cancel)).Partitions[partition];
}
