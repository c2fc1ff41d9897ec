using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues.Pending;

/// <summary>One queue to which changes are applied directly.</summary>
internal sealed class PendingTable
{
    public static readonly LogIndex Id = new(7);

    private ulong _index;

    public PendingTable() => Table.Add(new PartitionQueue(Id, 0));

    public QueueTable Table { get; set; } = new();

    public PendingBudget Budget { get; set; } = new(1_000_000, 100, 100);

    public QueueBounds Bounds { get; set; } = new(0, 100);

    public long Now { get; set; } = 1_000;

    public PartitionQueue Queue => Table.Find(Id)!;

    public PendingSet Pending => Queue.Pending!;

    public DeliverChange Deliver(long request, string consumer, int count) =>
        new(Id, request, Budget, consumer, new LeaseChange(Id, count, 1, 0, QueueLimits.None));

    public AckPendingChange Ack(long request, params long[] offsets) =>
        new(Id, request, Budget, OffsetRanges.Of(offsets.Order()));

    /// <summary>Returns the result in the form of <see cref="PendingModel"/>, or the error.</summary>
    public string Apply(PendingChange change)
    {
        List<QueueOutcome> outcomes = [];
        Table.Apply(new LogIndex(++_index), new QueueCommand(Now, [change]), Bounds, outcomes);
        var (error, leases, _) = outcomes[0];
        var ranges = change is DeliverChange
            ? leases.Select(static lease => new PendingRange(lease.First, lease.Count, lease.Deliveries, 0))
            : outcomes[0].Receipt?.Records ?? [];
        var records =
            from range in ranges
            from i in Enumerable.Range(0, range.Count)
            select $"{range.Offset + i}:{(range.IsGone ? "gone" : range.Deliveries)}";
        return error == default ? PendingModel.Result(outcomes[0].Receipt?.Number ?? 0, records) : $"{error}";
    }

    /// <summary>Replaces the table with what its checkpoint decodes to.</summary>
    public void Restart()
    {
        var hex = QueueTableHex.Of(Table);
        Table = QueueTableHex.Read(hex, Bounds.StartOffset, out var error);
        Assert.Equal((null, hex), (error, QueueTableHex.Of(Table)));
    }
}
