using ClusterLog.Broker.State.Partitions;
using ClusterLog.Client;
using ClusterLog.Protocol;
using static ClusterLog.Kafka.Tests.KafkaCluster;
using static ClusterLog.Links.Tests.Partitions.TestMirror;

namespace ClusterLog.Links.Tests.Partitions;

/// <summary>What clients see of a mirror, before and after its promotion.</summary>
[Collection(nameof(MirrorSite))]
public sealed class MirrorTopicTests(MirrorSite site)
{
    private const long Hour = 3_600_000;

    private Admin Admin => site.Native.Admin;

    [Fact]
    public async Task Writers_AreRefusedByNameUntilThePromotion()
    {
        var mirror = await site.CreateMirrorAsync();
        await mirror.AppendAsync(Range(0, 1, Batch(0)));
        await Admin.CreateSubscriptionAsync(mirror.Topic, mirror.Topic, cancellationToken: Cancelled);
        await using var producer = site.Native.CreateProducer();
        var record = new ProducerRecord(mirror.Topic, "new"u8.ToArray());
        Func<Task>[] writers =
        [
            async () => await producer.ProduceAsync(record, Cancelled),
            () => Admin.PurgeTopicAsync(mirror.Topic, cancellationToken: Cancelled),
            () => Admin.Queues.PurgeAsync(mirror.Topic, Cancelled),
            () => Admin.SeekSubscriptionAsync(mirror.Topic, StartPosition.Earliest, cancellationToken: Cancelled),
        ];

        foreach (var write in writers)
        {
            var error = await Assert.ThrowsAsync<ClusterLogException>(write);
            Assert.Equal((ErrorCode.ReadOnlyMirror, false), (error.Code, error.IsTransient));
            Assert.Contains($"clusterlog link promote {mirror.Topic}", error.Message, StringComparison.Ordinal);
        }

        // Between the fence and the promotion, producers wait.
        await mirror.Writer.FenceAsync(mirror.Info, MirrorCheckpoint.None);
        var waiting = writers[0]();
        await mirror.PromoteAsync();
        await waiting;
        Assert.Equal([0, 1], await mirror.ReadOffsetsAsync());
    }

    [Fact]
    public async Task KafkaProducer_FailsAtOnceAndKeepsWorking()
    {
        var (mirror, other) = (await site.CreateMirrorAsync(), await site.CreateTopicAsync());
        using var producer = site.Producer();

        var error = await Assert.ThrowsAsync<Confluent.Kafka.ProduceException<string?, string?>>(
            () => producer.ProduceAsync(mirror.Topic, new() { Value = "early" }, Cancelled));
        var elsewhere = await producer.ProduceAsync(other, new() { Value = "other" }, Cancelled);
        await mirror.PromoteAsync();
        var promoted = await producer.ProduceAsync(mirror.Topic, new() { Value = "late" }, Cancelled);

        Assert.Equal((Confluent.Kafka.ErrorCode.PolicyViolation, false), (error.Error.Code, error.Error.IsFatal));
        Assert.Equal((0, 0), (elsewhere.Offset.Value, promoted.Offset.Value));
    }

    [Fact]
    public async Task Worker_WaitsUntilThePromotionAndSkipsGaps()
    {
        var mirror = await site.CreateMirrorAsync();
        await Admin.CreateSubscriptionAsync(mirror.Topic, mirror.Topic, cancellationToken: Cancelled);
        await mirror.AppendAsync(Range(0, 1L << 33, Batch(1), Batch(1L << 32)));
        await using var worker = site.Native.OpenWorker(mirror.Topic);

        var early = await worker.ReceiveAsync(2, TimeSpan.Zero, Cancelled);
        var waiting = worker.ReceiveAsync(1, Patience, Cancelled);
        await mirror.PromoteAsync();
        var leased = (await waiting).Concat(await worker.ReceiveAsync(1, Patience, Cancelled)).ToList();
        await worker.AckAsync(leased, Cancelled);

        Assert.Empty(early);
        Assert.Equal([1, 1L << 32], leased.Select(static one => one.Record.Offset.Value));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Limits_DeleteNothingUntilThePromotion()
    {
        var mirror = await site.CreateMirrorAsync(new() { RetentionBytes = 0 });
        var options = new SubscriptionOptions
        {
            Settings = new Dictionary<string, string>
            {
                [SubscriptionSetting.DepthRecords] = "1",
                [SubscriptionSetting.Overflow] = "drop-oldest",
            },
        };
        await Admin.CreateSubscriptionAsync(mirror.Topic, mirror.Topic, options, Cancelled);
        await mirror.AppendAsync(Range(0, 3, Batch(0, 3)));

        var proposed = await mirror.AskAsync(static partition =>
        {
            var last = partition.Replica.Log.LastIndex;
            partition.OnDue(partition.Replica.NowMilliseconds);
            return partition.Replica.Log.LastIndex != last;
        });

        Assert.False(proposed);
        Assert.Equal([0, 1, 2], await mirror.ReadOffsetsAsync());
        await mirror.PromoteAsync();
        await UntilAsync(() => mirror.AskAsync(static partition => partition.StartOffset == 3));
    }

    [Fact]
    public async Task Promotion_AgesHistoryByTimestampAndDeletesNothingThatTheSourceKept()
    {
        var mirror = await site.CreateMirrorAsync(new() { RetentionMs = 10 * Hour });
        var began = NowMs;
        var caughtUp = MirrorCheckpoint.None with { CaughtUpAtMs = began };
        await mirror.AppendAsync(Range(0, 1, Batch(0, timestamp: began - (1_000 * Hour))));
        await mirror.AppendAsync(Range(1, 2, Batch(1, timestamp: began - (12 * Hour))));
        await mirror.AppendAsync(Range(2, 3, Batch(2, timestamp: began - (3 * Hour))) with { Checkpoint = caughtUp });
        await mirror.AppendAsync(Range(3, 4, Batch(3, timestamp: 1)));

        await mirror.PromoteAsync();

        var marks = await mirror.AskAsync(static partition => partition.Ages.Times!.Marks.ToList());
        var hoursOld = marks.Select(mark => (mark.End, (int)Math.Round((began - mark.At) / (double)Hour)));
        Assert.Equal([(1, 0), (2, 8), (3, 3), (4, 0)], hoursOld);
    }

    [Fact]
    public async Task Promotion_BackdatedHistoryOfASourceThatAgesFromTheAppend_KeepsAWholeRetentionPeriod()
    {
        var mirror = await site.CreateMirrorAsync(new() { RetentionMs = 10 * Hour });
        var began = NowMs;
        await mirror.AppendAsync(Range(0, 1, Batch(0, timestamp: began - (9 * Hour))) with { AgesFromCopy = true });

        await mirror.PromoteAsync();

        var mark = Assert.Single(await mirror.AskAsync(static partition => partition.Ages.Times!.Marks.ToList()));
        Assert.InRange(mark.At, began, long.MaxValue);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Promotion_KeepsOnlyRecentMessageIds(bool agesFromCopy)
    {
        var mirror = await site.CreateMirrorAsync(new() { DeduplicationMs = Hour });
        var oldMs = NowMs - (2 * Hour);
        var (old, recent) = (Batch(1, timestamp: oldMs, messageId: "old"), Batch(2, messageId: "recent"));
        await mirror.AppendAsync(Range(0, 1, Batch(0, timestamp: oldMs)) with { AgesFromCopy = agesFromCopy });
        await mirror.AppendAsync(Range(1, 3, old, recent) with { AgesFromCopy = agesFromCopy });
        await mirror.PromoteAsync();
        await using var producer = site.Native.CreateProducer();

        await producer.ProduceAsync(new(mirror.Topic, "a"u8.ToArray()) { MessageId = "recent" }, Cancelled);
        var again = await producer.ProduceAsync(new(mirror.Topic, "b"u8.ToArray()) { MessageId = "old" }, Cancelled);

        Assert.Equal(3, again.Offset.Value);
        Assert.Equal([0, 1, 2, 3], await mirror.ReadOffsetsAsync());
    }
}
