using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Client;
using ClusterLog.Features.Links;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation;
using ClusterLog.Storage.Foundation;
using static ClusterLog.Kafka.Tests.KafkaCluster;
using static ClusterLog.Links.Tests.Partitions.TestMirror;

namespace ClusterLog.Links.Tests.Partitions;

[Collection(nameof(MirrorSite))]
public sealed class MirrorWriterTests(MirrorSite site)
{
    private const long Far = 1_000_000_000_000;

    private static readonly MirrorCheckpoint Checkpoint = new(5, 100, CaughtUpAtMs: 1_000, 900, TombstoneHorizon: 2);

    [Fact]
    public async Task Append_WithGapsAndRepeats_StoresEachRecordOnceAtItsOffset()
    {
        var mirror = await site.CreateMirrorAsync();
        var (first, second) = (Range(0, 6, Batch(1, 2), Batch(4)), Range(6, 9, Batch(6)));

        var early = await Assert.ThrowsAsync<BrokerException>(() => mirror.AppendAsync(second));
        var ends = await Task.WhenAll(mirror.AppendAsync(first), mirror.AppendAsync(second));
        var repeated = await mirror.AppendAsync(first with { Checkpoint = Checkpoint });
        await mirror.AppendAsync(Range(6, 11, Batch(6), Batch(10)));

        Assert.Equal(ErrorCode.OffsetOutOfRange, early.Code);
        Assert.Equal([6, 9], ends.Select(static position => position.End));
        Assert.Equal(new(0, 9, false, MirrorCheckpoint.None), repeated);
        Assert.Equal([1, 2, 4, 6, 10], await mirror.ReadOffsetsAsync());
        Assert.Equal(5, await mirror.AskAsync(static partition => partition.Records.Count(0, 11)));
    }

    [Fact]
    public async Task Append_OfNothingNew_WritesNoEntryAndAnAdvanceDropsTheMark()
    {
        var mirror = await site.CreateMirrorAsync();
        await mirror.AppendAsync(Range(0, 1, Batch(0)) with { Checkpoint = Checkpoint });
        var last = await mirror.AskAsync(static partition => partition.Replica.Log.LastIndex);

        await mirror.AppendAsync(Range(1, 1));
        var idle = await mirror.AppendAsync(Range(1, 1) with { Checkpoint = Checkpoint });

        Assert.Equal(last, await mirror.AskAsync(static partition => partition.Replica.Log.LastIndex));
        Assert.Equal(Checkpoint, idle.Checkpoint);
        Assert.Equal(Checkpoint with { Mark = -1 }, (await mirror.AppendAsync(Range(1, 2, Batch(1)))).Checkpoint);
    }

    [Fact]
    public async Task Append_OfInvalidBatches_StoresNothing()
    {
        var mirror = await site.CreateMirrorAsync();
        var corrupt = Batch(1);
        corrupt[^1] ^= 1;
        MirrorAppend[] invalid =
        [
            Range(0, 2, Batch(0), corrupt),
            Range(0, 2, Batch(1), Batch(0)),
            Range(0, 1, Batch(0, 2)),
            Range(0, 1, Batch(long.MaxValue)),
            Range(0, 1, new byte[3]),
            Range(0, 1, TransactionMarker.Create(0, 1, NowMs, 7, 1, isCommit: true)),
            Range(0, MirrorWriter.OffsetMax + 1),
            Range(1, 0),
        ];

        foreach (var append in invalid)
        {
            var error = await Assert.ThrowsAsync<BrokerException>(() => mirror.AppendAsync(append));
            Assert.Equal(ErrorCode.InvalidBatch, error.Code);
        }

        Assert.Equal(0, (await mirror.Writer.ReadAsync(mirror.Info)).End);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Append_FarFromZero_IsReadByEveryConsumerAfterARestart()
    {
        var mirror = await site.CreateMirrorAsync(new() { Cleanup = CleanupPolicy.Compact });
        var kafka = await StoredKafkaBatchAsync(Far + 3);
        var range = Range(0, 2 * Far, Batch(Far, 2, timestamp: 5_000), kafka);
        await mirror.AppendAsync(range with { StartOffset = Far + 1, Checkpoint = Checkpoint });
        await mirror.AskAsync(static partition => SaveCheckpoint(partition));
        await site.RestartAsync(mirror);

        Assert.Equal(new(Far + 1, 2 * Far, false, Checkpoint), await mirror.Writer.ReadAsync(mirror.Info));
        Assert.Equal([Far + 1, Far + 3], await mirror.ReadOffsetsAsync());
        Assert.True(await mirror.AskAsync(static partition => partition.SizedOffsets < Far));
        var byKey = await site.Native.GetAsync(mirror.Topic, Encoding.UTF8.GetBytes($"{Far + 1}"), Cancelled);
        Assert.Equal(Far + 1, byKey!.Value.Offset.Value);
        var after = StartPosition.AtTimestamp(DateTimeOffset.FromUnixTimeMilliseconds(5_001));
        var byTime = await site.Native.Admin.ListOffsetsAsync(mirror.Topic, after, Cancelled);
        Assert.Equal(Far + 3, byTime[0].Offset?.Value);

        using var consumer = site.Consumer("enable.partition.eof=true", "fetch.wait.max.ms=10");
        consumer.Assign(new Confluent.Kafka.TopicPartitionOffset(mirror.Topic, 0, Confluent.Kafka.Offset.Beginning));
        var read = Enumerable.Range(0, 3).Select(_ => consumer.Consume(Patience)).ToList();
        Assert.Equal(
            [(Far + 1, $"{Far + 1}"), (Far + 3, "kafka"), (2 * Far, null)],
            read.Select(static one => (one.Offset.Value, one.Message?.Value)));

        static bool SaveCheckpoint(Partition partition)
        {
            partition.Replica.SaveCheckpoint();
            return true;
        }
    }

    [Fact]
    public async Task Fence_StopsTheAppendsBehindItAndKeepsItsPosition()
    {
        var mirror = await site.CreateMirrorAsync();

        var before = mirror.AppendAsync(Range(0, 1, Batch(0)));
        var fence = mirror.Writer.FenceAsync(mirror.Info, Checkpoint);
        var behind = await Assert.ThrowsAsync<BrokerException>(
            () => mirror.AppendAsync(Range(1, 2, Batch(1)) with { StartOffset = 1 }));
        await before;
        await mirror.PromoteAsync();
        await using var producer = site.Native.CreateProducer();
        await producer.ProduceAsync(new(mirror.Topic, "new"u8.ToArray()), Cancelled);

        Assert.Equal(ErrorCode.ProducerFenced, behind.Code);
        Assert.Equal(new(0, 1, true, Checkpoint), await fence);
        Assert.Equal(await fence, await mirror.Writer.FenceAsync(mirror.Info, MirrorCheckpoint.None));
        Assert.Equal([0, 1], await mirror.ReadOffsetsAsync());
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task FullDisk_RefusesRecordsButNotTrimsOrTheFence()
    {
        var mirror = await site.CreateMirrorAsync();
        await mirror.AppendAsync(Range(0, 2, Batch(0, 2)));
        try
        {
            await site.RestartAsync(mirror, isDiskFull: true);
            await UntilAsync(() => site.Services[1].Storage.Engines[0].Space == DiskSpace.ReserveLow);

            var error = await Assert.ThrowsAsync<BrokerException>(
                () => mirror.AppendAsync(Range(2, 3, Batch(2)) with { StartOffset = 1 }));
            var fenced = await mirror.Writer.FenceAsync(mirror.Info, MirrorCheckpoint.None);

            Assert.Equal((ErrorCode.StorageFull, true), (error.Code, error.IsTransient));
            Assert.Equal(new(1, 2, true, MirrorCheckpoint.None), fenced);
        }
        finally
        {
            await site.RestartAsync(mirror);
        }
    }

    [Fact]
    public async Task Progress_SurvivesSnapshotsAndBackups()
    {
        var mirror = await site.CreateMirrorAsync();
        await mirror.AppendAsync(Range(0, 2, Batch(0, 2)) with { StartOffset = 1, Checkpoint = Checkpoint });

        var snapshot = await mirror.AskAsync(static partition => partition.Capture());
        var backup = await mirror.AskAsync(static partition => ImportCommand.Of(partition).Encode());

        var expected = new MirrorProgress(IsFenced: false, Origin: 1, Offset: 2, Checkpoint);
        Assert.Equal(expected, PartitionStateCodec.Decode(snapshot).Mirror);
        Assert.Equal(expected, Assert.IsType<ImportCommand>(PartitionCommandCodec.Decode(backup, out _)).Mirror);
    }

    /// <summary>An idempotent Kafka producer's batch as this cluster stores it.</summary>
    private async Task<byte[]> StoredKafkaBatchAsync(long offset)
    {
        var topic = await site.CreateTopicAsync();
        using var producer = site.Producer();
        await producer.ProduceAsync(topic, new() { Key = "key", Value = "kafka" }, Cancelled);
        var info = site.Services[1].Metadata.Snapshot.Topics[topic].Partitions[0];
        var work = new FetchWork(info, offset: 0, bytesMax: 1);
        site.Services[1].Shards.Post(info.Group, work);
        var read = await work.Read;
        using var held = read.Held;
        var batch = read.Entries[0].Payload.ToArray();
        Assert.True(KafkaBatch.Is(batch));
        RecordBatchHeader.PatchBaseOffset(batch, offset);
        return batch;
    }
}
