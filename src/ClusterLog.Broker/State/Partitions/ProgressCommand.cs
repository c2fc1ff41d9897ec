using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Installs queue state that a link has read at its source. It replaces the queues that it has, and leaves the others.
/// It changes nothing after a fence, or if the log ends before <see cref="EndOffsetMin"/>. Its fields are those of
/// <see cref="ImportCommand"/>, of which it uses the queues, the freed offsets, the expired offset, the times,
/// the record ids and the changed delays.
/// </summary>
[Command(102, Capacity = 256)]
internal sealed partial record ProgressCommand(ImportCommand State) : IPartitionCommand
{
    /// <summary>Names the record ids among the parts that a link asks for. No subscription has this name.</summary>
    public const string IdsPart = "#ids";

    /// <summary>
    /// Stands for the shared part of a partition without subscriptions, which is sent only if it has changed delays.
    /// </summary>
    public const string DelaysPart = "#delays";

    /// <summary>Between clusters, a queue is known by its subscription's name. This stands for its id.</summary>
    private static readonly LogIndex AnyId = new(1);

    public long EndOffsetMin => State.Queues.Queues
        .Select(static queue => Math.Max(queue.Next, queue.Pending?.End ?? 0))
        .Append(State.EndOffsetMin)
        .Max();

    public static ProgressCommand ReadFields(ref WireReader reader, int count) =>
        new(ImportCommand.ReadFields(ref reader, count));

    /// <summary>A copy of one queue, which another thread may encode.</summary>
    public static ProgressCommand OfQueue(Partition partition, SubscriptionInfo subscription)
    {
        // A subscription can start beyond the end of the log.
        var (queue, table) = (partition.Queues.QueueOf(subscription), new QueueTable());
        table.Add(queue.Next > partition.HighWatermark ? new(AnyId, partition.HighWatermark) : queue.CopyFor(AnyId));
        return new(new ImportCommand(0, 0, 0, table));
    }

    /// <summary>A copy of what all queues of a partition share, which another thread may encode.</summary>
    public static ProgressCommand OfShared(Partition partition)
    {
        var table = new QueueTable { Freed = partition.Freed, Delays = partition.ExistingQueues?.Table.Delays?.Copy() };
        return new(new ImportCommand(0, partition.ExpiredTo, 0, table)
        {
            Times = partition.Ages.Times is { } times ? Join(times, later: null) : null,
        });
    }

    public static ProgressCommand OfIds(StoredIds ids) => new(new ImportCommand(0, 0, 0, new()) { Ids = ids });

    /// <summary>One command for the parts that a source has sent.</summary>
    /// <param name="shared">Null if it has not changed.</param>
    /// <param name="queues">By the local id of their subscription.</param>
    public static ProgressCommand Combine(ProgressCommand? shared, IReadOnlyDictionary<LogIndex, PartitionQueue> queues)
    {
        var table = new QueueTable { Freed = shared?.State.Queues.Freed ?? FreedOffsets.None };
        table.Delays = shared?.State.Queues.Delays;
        foreach (var (id, queue) in queues)
        {
            table.Add(queue.CopyFor(id));
        }

        return new(new ImportCommand(0, shared?.State.ExpiredTo ?? 0, 0, table) { Times = shared?.State.Times });
    }

    public int CountFields() => State.CountFields();

    public void WriteFields(ref WireWriter writer) => State.WriteFields(ref writer);

    public void ApplyTo(Partition partition)
    {
        if (partition.MirrorProgress is { IsFenced: true } || EndOffsetMin > partition.HighWatermark)
        {
            return;
        }

        partition.ImportIds(State.Ids);
        partition.Queues.Install(State.Queues);
        partition.Trimmer.Apply(new ExpireCommand(LogIndex.Zero, State.ExpiredTo, []));
        if (State.Times is { } times)
        {
            // Otherwise a TTL would start again when the record was copied.
            partition.Ages.Times = Join(times, partition.Ages.Times);
            partition.Ages.Times.TrimTo(partition.StartOffset);
        }
    }

    /// <summary>The first marks, and the later ones for the offsets that those do not cover.</summary>
    private static AppendTimes Join(AppendTimes first, AppendTimes? later)
    {
        var (joined, end) = (new AppendTimes(first.TrackedFrom), first.Marks is [.., var last] ? last.End : 0);
        foreach (var mark in first.Marks.Concat((later?.Marks ?? []).Where(mark => mark.End > end)))
        {
            joined.Add(mark.End, mark.At);
        }

        return joined;
    }
}
