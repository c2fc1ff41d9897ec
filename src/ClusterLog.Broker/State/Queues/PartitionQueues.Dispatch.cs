using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Dispatch;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <content>
/// How many records the leader lets a lease take: a fair share, and none that would overtake a more urgent one. Both
/// only lower the lease's record limit, so replicas need not know about them.
/// </content>
internal sealed partial class PartitionQueues
{
    private readonly Dictionary<LogIndex, FairShare> _shares = [];

    public PriorityIndex Priorities { get; } = new();

    /// <summary>How many of the records that a receive has room for are its share; at least 1.</summary>
    public int ShareOf(SubscriptionInfo subscription, int room, int consumers)
    {
        if (consumers <= 1 || room == 1)
        {
            return room;
        }

        var share = FairShareOf(subscription);
        if (share.Current(consumers, Replica.NowMilliseconds) < room)
        {
            share.Divide(CountReady(subscription), consumers);
        }

        return (int)Math.Min(room, share.Current(consumers, Replica.NowMilliseconds));
    }

    /// <summary>How many records a receive may lease without overtaking any; 0 if it has to wait.</summary>
    /// <param name="awaitedEnd">See <see cref="ReceiveWork.AwaitedEnd"/>.</param>
    public int RoomByPriority(SubscriptionInfo subscription, int room, long awaitedEnd) =>
        StrictBacklogOf(subscription) is { } backlog && QueueOf(subscription) is var queue
        && HighestMissing(backlog, queue, awaitedEnd) is > 0 and var missing
            ? backlog.RoomFrom(missing, room, UnixNow, queue)
            : room;

    /// <summary>
    /// Whether fewer records are ready than wanted, only because later ones have not been read from the log yet. False
    /// with filters or delayed records, where reading could go on for long and find none.
    /// </summary>
    /// <param name="awaitedEnd">See <see cref="ReceiveWork.AwaitedEnd"/>.</param>
    public bool IsAboutToHaveMore(SubscriptionInfo subscription, int wanted, long awaitedEnd) =>
        !subscription.Settings.IsSorted
        && BacklogOf(subscription) is { } backlog
        && FindGap(backlog, QueueOf(subscription))?.First < awaitedEnd
        && DelayedOf(subscription.Id) == 0
        && CountReady(subscription) is > 0 and var ready
        && ready < wanted;

    /// <summary>The highest rank of a record that is ready, or may turn out to be; 0 for none.</summary>
    /// <param name="awaitedEnd">See <see cref="ReceiveWork.AwaitedEnd"/>.</param>
    public int UrgencyOf(SubscriptionInfo subscription, long awaitedEnd)
    {
        Priorities.IsUnused = Priorities.End <= DoneTo;
        if (StrictBacklogOf(subscription) is not { } backlog)
        {
            return 0;
        }

        var queue = QueueOf(subscription);
        var fresh = Math.Max(backlog.HighestReady(UnixNow, queue), HighestMissing(backlog, queue, awaitedEnd));
        return Math.Max(fresh, queue.Runs.FirstDue(UnixNow)?.Rank ?? 0);
    }

    /// <summary>Counts leased records as recent traffic.</summary>
    public void OnLeased(SubscriptionInfo subscription, IReadOnlyList<QueueLease> leases)
    {
        if (leases.Count > 0 && _shares.TryGetValue(subscription.Id, out var share))
        {
            share.OnLeased(leases.Sum(static lease => (long)lease.Count), Replica.NowMilliseconds);
        }
    }

    private FairShare FairShareOf(SubscriptionInfo subscription) =>
        _shares.TryGetValue(subscription.Id, out var share) ? share : _shares[subscription.Id] = new FairShare();

    /// <summary>The most records for each waiter of a batch that is not committed yet.</summary>
    private long ShareOfAppended(SubscriptionInfo subscription, long records, int consumers)
    {
        if (consumers <= 1)
        {
            return long.MaxValue;
        }

        var share = FairShareOf(subscription);
        share.Divide(records, consumers);
        return share.Current(consumers, Replica.NowMilliseconds);
    }

    /// <summary>A receive has found nothing. That ends a burst, unless more of it is being committed.</summary>
    private void OnDrained(SubscriptionInfo subscription)
    {
        if (Replica.Log.NextOffset == _partition.HighWatermark && _shares.TryGetValue(subscription.Id, out var share))
        {
            share.EndBurst();
        }
    }

    private long CountReady(SubscriptionInfo subscription)
    {
        var (queue, limits, now) = (QueueOf(subscription), LimitsOf(subscription), UnixNow);
        var fresh = BacklogOf(subscription) is { } backlog
            ? Math.Min(backlog.CountReady(now, queue), limits.RoomForNew(queue.Runs))
            : queue.NewRecords(Bounds.PlainEnd, limits);
        var (expired, retries) = queue.Runs.NextDue <= now ? queue.Runs.CountDue(now) : default;
        return expired + Math.Min(fresh + retries, limits.RoomForWaiting(queue.Runs));
    }

    private Backlog? StrictBacklogOf(SubscriptionInfo subscription) =>
        !subscription.IsOfLetters && BacklogOf(subscription) is { Order: QueueOrder.Strict } backlog ? backlog : null;

    private int HighestMissing(Backlog backlog, PartitionQueue queue, long awaitedEnd)
    {
        // A seek or a redrive can bring records with priorities back.
        Priorities.IsUnused = Priorities.IsUnused && Priorities.End <= queue.LowWatermark;
        return backlog.HighestMissing(Priorities, Math.Min(awaitedEnd, SortableEnd(queue)), UnixNow, queue);
    }
}
