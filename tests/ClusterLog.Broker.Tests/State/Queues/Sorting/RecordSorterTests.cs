using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues.Sorting;

/// <summary>What a queue gets to know of the records of batches.</summary>
public sealed class RecordSorterTests
{
    private static readonly SubscriptionSettings Settings = HandQueue.Subscription.Settings;

    [Fact]
    public void Take_OfABatch_FindsWhatIsTheSubscriptionsBusiness()
    {
        var read = Read(Settings with { RoutingKeys = "a" }, isNew: true, Batch(), out var problem);
        Assert.Null(problem);
        Assert.Equal([new SortedRecord(10, 5, 7), new SortedRecord(12)], read.Records.ToArray());
        Assert.Equal(13, read.End);
    }

    [Fact]
    public void Take_OfRecordsThatWerePassed_FiltersThemNoMore()
    {
        var read = Read(Settings with { RoutingKeys = "a" }, isNew: false, Batch(), out _);
        Assert.Equal([10L, 11, 12], read.Records.Select(static record => record.Offset));
    }

    [Theory]
    [InlineData(12, false, "", 2)]
    [InlineData(99, false, "", 3)]
    [InlineData(11, false, "", 0)]
    [InlineData(12, true, "", 0)]
    [InlineData(12, false, "a", 0)]
    public void FindPlain_BeforeTheFirstPriority_TakesRecordsUnlessKeysOrFiltersMatter(long plainEnd, bool isByKey, string routed, int count)
    {
        var task = TaskOf(Settings with { IsByKey = isByKey, RoutingKeys = routed }, BacklogNeed.News, end: 13);
        using var sorter = new RecordSorter(task with { PlainEnd = plainEnd });
        var read = sorter.FindPlain(recordsMin: 2);
        Assert.Equal(count > 0 ? 10L + count : null, read?.End);
        Assert.Equal(Enumerable.Range(10, count).Select(static offset => new SortedRecord(offset)), read?.Records ?? []);
    }

    [Fact]
    public void Take_ByKey_TellsKeysApart_AndRecordsWithoutOne()
    {
        var read = Read(Settings with { IsByKey = true }, isNew: true, Batch(), out _);

        // It is in logs: the first bytes of the SHA-256 of "k", little-endian.
        const ulong Hash = 0xf65028a929c35482;
        Assert.Equal([Hash, Hash, 0], read.Records.Select(static record => record.Key));
    }

    [Theory]
    [InlineData("mails.redrive", "", 0)]
    [InlineData("mails.redrive", "dead", 7)]
    [InlineData("mails", "", 7)]
    public void Take_OfAnUrgentRecord_HeedsThatUnlessItIsALetterToRedrive(string name, string deadLetterTopic, byte priority)
    {
        var task = TaskOf(Settings with { DeadLetterTopic = deadLetterTopic }, BacklogNeed.News, end: 13);
        using var sorter = new RecordSorter(task with { Subscription = task.Subscription with { Name = name } });
        sorter.Take(new LogEntry(new(2), new(1), EntryKind.Data, 10, 3, 0, Batch()));
        Assert.Equal(priority, sorter.ToRead().Records[0].Priority);
    }

    [Theory]
    [InlineData("")]
    [InlineData("debug IS NULL")]
    public void Take_ByKey_OfABatchWithHashes_GoesByThem_WhetherItIsOpenedOrNot(string filter)
    {
        var read = Read(Settings with { IsByKey = true, Filter = filter }, isNew: true, Batch(keyHash: 9), out _);
        Assert.Equal([9UL, 9, 0], read.Records.Select(static record => record.Key));
        Assert.All(Read(Settings with { Filter = filter }, isNew: true, Batch(keyHash: 9), out _).Records, static one => Assert.Equal(0UL, one.Key));
    }

    [Fact]
    public void Take_ByKey_OfABatchWithHashes_DoesNotLookAtItsRecords()
    {
        var batch = Batch(keyHash: 9);
        batch[^1] ^= 1;
        Assert.Equal(9UL, Read(Settings with { IsByKey = true }, isNew: true, batch, out var problem).Records[0].Key);
        Assert.Null(problem);
    }

    [Fact]
    public void Take_OfABatchThatCannotBeRead_TakesItsRecordsAsAnyOthers()
    {
        var batch = Batch();
        batch[^1] ^= 1;
        var read = Read(Settings with { IsByKey = true, RoutingKeys = "nothing" }, isNew: true, batch, out var problem);
        Assert.Equal([new SortedRecord(10), new SortedRecord(11), new SortedRecord(12)], read.Records.ToArray());
        Assert.Contains("offset 10", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Take_OfMoreRecordsThanOneEntryCanName_LeavesTheRestForTheNext()
    {
        using var sorter = new RecordSorter(TaskOf(Settings, BacklogNeed.News, end: long.MaxValue));
        for (var first = 10; !sorter.IsDone; first += BacklogGap.RecordsMax - 1)
        {
            sorter.Take(new LogEntry(new(2), new(1), EntryKind.Data, first, BacklogGap.RecordsMax - 1, 0, "damaged"u8.ToArray()));
        }

        var read = sorter.ToRead();
        Assert.Equal(BacklogGap.RecordsMax, read.Records.Count);
        Assert.Equal(10 + BacklogGap.RecordsMax, read.End);
        Assert.Equal(read.End - 1, read.Records[^1].Offset);
    }

    private static SortRead Read(SubscriptionSettings settings, bool isNew, byte[] batch, out string? problem)
    {
        using var sorter = new RecordSorter(TaskOf(settings, isNew ? BacklogNeed.News : BacklogNeed.Ready, end: 13));
        sorter.Take(new LogEntry(new(2), new(1), EntryKind.Data, 10, 3, 0, batch));
        problem = sorter.Problem;
        return sorter.ToRead();
    }

    private static SortTask TaskOf(SubscriptionSettings settings, BacklogNeed need, long end)
    {
        var partition = HandQueue.Subscribed(HandCluster.Info(1), settings);
        var backlog = new Backlog(QueueOrder.Strict, new BacklogSizes());
        return new SortTask(partition, partition.Subscriptions[0], backlog, new BacklogGap(need, 10, end));
    }

    /// <summary>Records at the offsets 10 to 12.</summary>
    private static byte[] Batch(ulong keyHash = 0)
    {
        using var builder = new RecordBatchBuilder();
        var key = Encoding.UTF8.GetBytes("k");
        builder.Append(1, key, "value"u8.ToArray(), delivery: new DeliveryAttributes(7, 5, "a") { KeyHash = keyHash });
        builder.Append(1, key, "value"u8.ToArray(), delivery: new DeliveryAttributes(0, 0, "b") { KeyHash = keyHash });
        builder.Append(1, null, "value"u8.ToArray(), delivery: new DeliveryAttributes(0, 0, "a"));
        var batch = builder.Build(-1, -1, -1).ToArray();
        RecordBatchHeader.PatchBaseOffset(batch, 10);
        return batch;
    }
}
