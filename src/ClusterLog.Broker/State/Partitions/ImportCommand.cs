using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// The part of a partition's state that a backup keeps, and the command that installs it after the records.
/// <code>[27, startOffset, expiredTo, sizeBytes, queues, [gap, count ...], sortedFrom, times?, mirror?, ids?]</code>
/// The ranges are the freed offsets. The times have the format of the state in <see cref="RetentionCodec"/>.
/// </summary>
[Command(27, Capacity = 256)]
internal sealed partial record ImportCommand(long StartOffset, long ExpiredTo, long SizeBytes, QueueTable Queues)
    : IPartitionCommand
{
    private const int FieldCount = 6;

    /// <summary><see cref="Partition.DeliveriesFrom"/> at the end of the backup's log.</summary>
    public long SortedFrom { get; init; } = long.MaxValue;

    /// <summary>When the records were appended. Null below <see cref="FeatureLevel.Resilience"/>.</summary>
    public AppendTimes? Times { get; init; }

    /// <summary>Null unless the partition is or was a mirror, or was restored.</summary>
    public MirrorProgress? Mirror { get; init; }

    /// <summary>Null unless the partition's record ids are in use.</summary>
    public StoredIds? Ids { get; init; }

    /// <summary>The log must reach this offset first.</summary>
    public long EndOffsetMin => Math.Max(
        new[] { StartOffset, ExpiredTo, Queues.Freed.End, TimesEnd, Mirror?.Origin ?? 0, Mirror?.Offset ?? 0 }.Max(),
        Ids?.EndOffsetMin ?? 0);

    private long TimesEnd => Math.Max(Times?.TrackedFrom ?? 0, Times?.Marks is [.., var last] ? last.End : 0);

    /// <summary>Shares the partition's queues, so it must be encoded on the shard.</summary>
    public static ImportCommand Of(Partition partition) =>
        new(partition.StartOffset, partition.ExpiredTo, partition.SizeBytes, partition.ExistingQueues?.Table ?? new())
        {
            Times = partition.Replica.Services.FeatureLevel() >= FeatureLevel.Resilience ? TimesOf(partition) : null,
            Mirror = partition.MirrorProgress,
        };

    // Hand-written, because the queues take two fields.
    public static ImportCommand ReadFields(ref WireReader reader, int count)
    {
        TransactionCodec.RequireFields(ref reader, count, Math.Clamp(count, FieldCount, FieldCount + 3));
        var (start, expiredTo) = (ReadNumber(ref reader, "startOffset"), ReadNumber(ref reader, "expiredTo"));
        var sizeBytes = ReadNumber(ref reader, "sizeBytes");
        var queues = QueueTableCodec.Read(ref reader, start);
        var freed = QueueRangesCodec.Read(ref reader, start);
        queues.Freed = reader.Ok ? new(freed) : FreedOffsets.None;
        return new(start, expiredTo, sizeBytes, queues)
        {
            SortedFrom = ReadNumber(ref reader, "sortedFrom"),
            Times = count > FieldCount ? RetentionCodec.ReadState(ref reader, long.MaxValue).Times : null,
            Mirror = count > FieldCount + 1 && !(count > FieldCount + 2 && reader.TryReadNil())
                ? MirrorProgress.Read(ref reader, long.MaxValue)
                : null,
            Ids = count > FieldCount + 2 ? StoredIds.Read(ref reader) : null,
        };

        static long ReadNumber(ref WireReader reader, string field) =>
            WireCheck.InRange(ref reader, reader.ReadInt64(), 0, long.MaxValue, field);
    }

    public int CountFields() => FieldCount + (Ids is not null ? 3 : Mirror is not null ? 2 : Times is not null ? 1 : 0);

    public void WriteFields(ref WireWriter writer)
    {
        writer.Write(StartOffset);
        writer.Write(ExpiredTo);
        writer.Write(SizeBytes);
        QueueTableCodec.Write(ref writer, Queues);
        QueueRangesCodec.Write(ref writer, Queues.Freed.Ranges, StartOffset);
        writer.Write(SortedFrom);
        if (CountFields() > FieldCount)
        {
            RetentionCodec.WriteState(ref writer, expiredTo: 0, Times, expiriesEnd: 0);
        }

        PartitionStateCodec.WriteMirrorAndIds(ref writer, Mirror, Ids);
    }

    /// <summary>Gives the queues to a restored topic's subscriptions. Leased records become ready, without counting a failure.</summary>
    public ImportCommand For(TopicInfo topic)
    {
        var table = new QueueTable { Freed = Queues.Freed };
        foreach (var subscription in topic.Subscriptions)
        {
            // A restore derives the creation ids so that they give the id that the subscription had in the backup.
            var originalId = new LogIndex((ulong)(subscription.CreationId ^ topic.CreationId));
            if (Queues.Find(originalId) is { } original)
            {
                table.Add(original.CopyFor(subscription.Id));
            }
        }

        return this with { Queues = table };
    }

    /// <summary>
    /// Records where the restored log ends, as a promotion does for a mirror. Readers can then tell that a later record
    /// id of the original is not from this log.
    /// </summary>
    public ImportCommand EndingAt(Partition restored)
    {
        if (restored.Address.Config.IsMirror || restored.Replica.Services.FeatureLevel() < FeatureLevel.Streams)
        {
            return this;
        }

        // An unused partition can still become a mirror, so only its first write fences it.
        var (before, end) = (Mirror ?? MirrorProgress.Initial, restored.Replica.Log.NextOffset);
        return this with { Mirror = before with { IsFenced = before.IsFenced || end > 0, Offset = end } };
    }

    // A partition without marks ages by its timestamps, and so does its restored copy.
    private static AppendTimes TimesOf(Partition partition)
    {
        var (tracked, end) = (partition.Ages.Times, partition.HighWatermark);
        var times = new AppendTimes(tracked?.TrackedFrom ?? end);
        foreach (var mark in tracked?.Marks ?? [])
        {
            times.Add(mark.End, mark.At);
        }

        if (times.Marks is not [.., var last] || last.End < end)
        {
            times.Add(end, Math.Max(0, partition.Replica.Services.Clock.LatestMs));
        }

        return times;
    }
}
