using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// The part of a partition's state that a backup keeps, and the command that installs it after the records.
/// </summary>
[Command(27, Capacity = 256)]
internal sealed partial record ImportCommand(long StartOffset, long ExpiredTo, long SizeBytes, QueueTable Queues)
    : IPartitionCommand
{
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
        Math.Max(Ids?.EndOffsetMin ?? 0, Queues.Delays?.End ?? 0));

    private long TimesEnd => Math.Max(Times?.TrackedFrom ?? 0, Times?.Marks is [.., var last] ? last.End : 0);

    /// <summary>Shares the partition's queues, so it must be encoded on the shard.</summary>
    public static ImportCommand Of(Partition partition) =>
        new(partition.StartOffset, partition.ExpiredTo, partition.SizeBytes, partition.ExistingQueues?.Table ?? new())
        {
            Times = partition.Replica.Services.FeatureLevel() >= FeatureLevel.Resilience ? TimesOf(partition) : null,
            Mirror = partition.MirrorProgress,
        };

    // Hand-written, because the queues take three fields.
    public static ImportCommand ReadFields(ref WireReader reader, int count)
    {
        var stored = StoredImport.ReadFields(ref reader, count);
        stored.Queues.Freed = reader.Ok ? new([.. stored.Freed]) : FreedOffsets.None;
        stored.Queues.Delays = stored.Delays;
        return new(stored.StartOffset, stored.ExpiredTo, stored.SizeBytes, stored.Queues)
        {
            SortedFrom = stored.SortedFrom,
            Times = reader.Ok ? stored.Retention.ToTimes() : null,
            Mirror = stored.Mirror,
            Ids = stored.Ids,
        };
    }

    public int CountFields() => ToStored().CountFields();

    public void WriteFields(ref WireWriter writer) => ToStored().WriteFields(ref writer);

    /// <summary>Gives the queues to a restored topic's subscriptions. Leased records become ready, without counting a failure.</summary>
    public ImportCommand For(TopicInfo topic)
    {
        var table = new QueueTable { Freed = Queues.Freed, Delays = Queues.Delays };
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

    private StoredImport ToStored() => new(StartOffset, ExpiredTo, SizeBytes, Queues, Queues.Freed.Ranges, SortedFrom)
    {
        Retention = Times is null ? StoredRetention.None : StoredRetention.Of(expiredTo: 0, Times, expiriesEnd: 0),
        Mirror = Mirror,
        Ids = Ids,
        Delays = Queues.Delays,
    };
}

[WireRecord(Exact = true)]
internal sealed partial record StoredImport(
    [WireField(Min = 0)] long StartOffset,
    [WireField(Min = 0)] long ExpiredTo,
    [WireField(Min = 0)] long SizeBytes,
    [WireCodec(typeof(QueueTableCodec))] QueueTable Queues,
    [WireCodec(typeof(FreedRangesCodec))] IReadOnlyList<(long First, long End)> Freed,
    [WireField(Min = 0)] long SortedFrom)
{
    [WireOptional]
    public StoredRetention Retention { get; init; } = StoredRetention.None;

    [WireOptional(IfNull = NullField.WriteNil)]
    public MirrorProgress? Mirror { get; init; }

    [WireOptional(IfNull = NullField.WriteNil)]
    public StoredIds? Ids { get; init; }

    [WireOptional(IfNull = NullField.WriteNil), WireCodec(typeof(ChangedDelaysCodec))]
    public ChangedDelays? Delays { get; init; }
}
