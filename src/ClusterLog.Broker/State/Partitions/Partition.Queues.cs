using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.State.Partitions;

/// <content>The records as work, of those subscriptions that have begun with it.</content>
internal sealed partial class Partition
{
    private PartitionQueues? _queues;
    private ArrivalRate? _arrivals;

    /// <summary>
    /// The offset of the first batch that says how its records are to be delivered, as not before some time; <see cref="long.MaxValue"/>
    /// before there is any. From there on no record is handed out as work that nobody has looked at. Replicated.
    /// </summary>
    public long DeliveriesFrom { get; private set; } = long.MaxValue;

    /// <summary>Made when they are first needed: most partitions have none.</summary>
    public PartitionQueues Queues => _queues ??= new PartitionQueues(this);

    /// <summary>The queues that exist, without creating <see cref="Queues"/>.</summary>
    public IReadOnlyCollection<PartitionQueue> OpenQueues => _queues?.Table.Queues ?? [];

    /// <summary>The records behind the start that are deleted: all subscriptions were done with them, or they expired. Replicated.</summary>
    public FreedOffsets Freed => _queues?.Table.Freed ?? FreedOffsets.None;

    /// <summary>
    /// Below this offset they may be taken out of the log. Not where message ids count still, which are read from there after a start.
    /// </summary>
    public long ThinnableTo => Math.Min(MessageIdsFrom, Math.Max(StartOffset, Freed.End));

    /// <summary>How many records have come in the last minute, while there were subscriptions.</summary>
    public long ProducedLastMinute => _arrivals?.LastMinute(UnixNow) ?? 0;

    /// <summary>The time of day, in Unix milliseconds.</summary>
    public long UnixNow => Replica.Services.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private long MessageIdsFrom => _messageIds?.Span is { IsEmpty: false } ids ? ids.From : long.MaxValue;

    private void CountArrivals(int records, long timestamp)
    {
        if (!Address.Subscriptions.IsEmpty)
        {
            (_arrivals ??= new ArrivalRate()).Add(records, timestamp, UnixNow);
        }
    }

    private void RestoreQueues(QueueTable? table)
    {
        if (table is not null || _queues is not null)
        {
            Queues.Restore(table ?? new QueueTable());
        }
    }
}
