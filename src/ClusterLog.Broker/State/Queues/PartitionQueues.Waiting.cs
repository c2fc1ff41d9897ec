using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Queues;

/// <content>
/// Receives that have found nothing. They wait off the shard, and for records that come back at some time they have timers of their
/// own: here it is only seen to that whatever is ready sooner than they know wakes as many as it takes.
/// </content>
internal sealed partial class PartitionQueues
{
    /// <summary>
    /// How soon a receive that waits for more urgent records looks again, should none of them wake it.
    /// </summary>
    private const int HeldBackMs = 100;

    /// <summary>How soon the leader checks that the leases of an ended session are all released.</summary>
    private const int ReleaseRetryMs = 250;

    private readonly Dictionary<LogIndex, (SubscriptionInfo Subscription, QueueWaiters Waiters)> _waiting = [];

    // The last two entries that have followed a batch at once.
    private (Term Term, LogIndex Index) _followed;
    private (Term Term, LogIndex Index) _followedBefore;

    /// <summary>Whether all replicas know how to isolate suspects.</summary>
    public bool CanIsolate => Replica.Services.FeatureLevel() >= FeatureLevel.Safeguards;

    /// <summary>The queue of a subscription; where nobody has asked for any of it yet, as it will begin, and no part of the state.</summary>
    public PartitionQueue QueueOf(SubscriptionInfo subscription) =>
        Table.Find(subscription.Id) ?? new PartitionQueue(subscription.Id, FirstOf(subscription)) { Freed = Table.Freed };

    /// <summary>Whether it is paused. <see cref="OnMetadataChanged"/> wakes the waiters.</summary>
    public bool IsPaused(SubscriptionInfo subscription) => _partition.Address.IsPaused(subscription);

    /// <summary>Whether nothing may be leased: it is paused, or does not know which keys its ancestors hold.</summary>
    public bool IsHeld(SubscriptionInfo subscription) => IsPaused(subscription) || IsHeldByAncestors(subscription);

    /// <summary>Whether a receive would get anything, unless the subscription is paused.</summary>
    public bool HasReady(SubscriptionInfo subscription, IsolationMode isolation = IsolationMode.Off)
    {
        var (queue, now, limits) = (QueueOf(subscription), UnixNow, LimitsOf(subscription) with { Isolation = isolation });
        if (BacklogOf(subscription) is not { } backlog)
        {
            return queue.HasReady(now, Bounds.PlainEnd, limits);
        }

        var hasReady = queue.NextDue(limits) <= now
            || (limits.RoomForNew(queue.Runs) > 0 && backlog.HasReady(now, queue));
        _descendantGates.GetValueOrDefault(subscription.Id)?.Refresh();
        return hasReady;
    }

    /// <summary>Nothing was found: has its waiter woken for what comes.</summary>
    /// <returns>When to look again in any case, in Unix milliseconds: the past where something is ready by now.</returns>
    public long AwaitNews(ReceiveWork asked)
    {
        var subscription = asked.Subscription;
        if (IsHeld(subscription))
        {
            return AddWaiter(asked, dueAt: long.MaxValue);
        }

        if (!asked.IsHeldBack && HasReady(subscription, asked.Isolation))
        {
            return 0;
        }

        var (queue, backlog) = (QueueOf(subscription), BacklogOf(subscription));
        var dueAt = NextDueOf(queue, backlog, LimitsOf(subscription) with { Isolation = asked.Isolation });
        if (asked.IsHeldBack)
        {
            dueAt = UnixNow + HeldBackMs;
        }
        else
        {
            OnDrained(subscription);
        }

        if (backlog is not null)
        {
            CallSorter(backlog, queue);
        }

        return AddWaiter(asked, dueAt);
    }

    /// <summary>
    /// A batch without priorities, times or routing keys was proposed. Where receives wait for it their leases follow it at once, so
    /// that one commit serves both. What they get is decided when they are applied, as with any lease.
    /// </summary>
    public void OnAppended(int records, int sizeBytes)
    {
        if (_followedBefore.Term == Replica.Term && _followedBefore.Index > Replica.Applied)
        {
            // Should nothing be committed any more, the others are free for other partitions.
            return;
        }

        var before = _requests.Count;
        foreach (var (subscription, waiters) in _waiting.Values)
        {
            if (!waiters.IsEmpty && !IsSorted(subscription) && !IsHeld(subscription))
            {
                var free = QueueOf(subscription).NewRecords(Replica.Log.NextOffset, LimitsOf(subscription));
                var count = Math.Min(records, free);
                var share = ShareOfAppended(subscription, count, waiters.Consumers);
                waiters.Lease(count, share, Math.Max(1, sizeBytes / records), Replica.NowMilliseconds, _requests);
            }
        }

        if (_requests.Count > before && IsServing)
        {
            // At the end of the turn the batch would have left, in a message of its own.
            ProposeNext();
            (_followedBefore, _followed) = (_followed, (Replica.Term, Replica.Log.LastIndex));
        }
    }

    /// <summary>Wakes as many receivers as there are records, and all that have to hear of a sooner time.</summary>
    public void WakeReceivers()
    {
        foreach (var (subscription, waiters) in _waiting.Values)
        {
            if (!waiters.IsEmpty && !IsHeld(subscription))
            {
                var (ready, dueAt) = LookAhead(subscription);
                waiters.Wake(ready);
                waiters.WakeForDue(dueAt);
            }
        }
    }

    /// <inheritdoc cref="LiveSessions.HasEnded"/>
    public bool HasEnded(long session) => session != 0 && Replica.Host().HasSessionEnded(session);

    /// <summary>The receives of that session must stop waiting, and its records are ready for the others.</summary>
    public void OnSessionEnded()
    {
        WakeAllReceivers();
        LookSoon();
    }

    private long AddWaiter(ReceiveWork asked, long dueAt)
    {
        if (asked.Waiter is { } waiter)
        {
            var id = asked.Subscription.Id;
            var waiters = _waiting.TryGetValue(id, out var known) ? known.Waiters : new QueueWaiters(Replica.Group);
            _waiting[id] = (asked.Subscription, waiters);
            waiters.Add(waiter, asked, dueAt);
        }

        return dueAt;
    }

    /// <summary>A new leader may apply a lease only after it has heard that the lease's session has ended.</summary>
    private void LookForAbandoned()
    {
        if (Table.Count == 0 || !Replica.Leads)
        {
            return;
        }

        foreach (var queue in Table.Queues)
        {
            if (SessionLeases.HasAbandoned(queue))
            {
                LookSoon();
                return;
            }
        }
    }

    private void ReleaseAbandoned(long nowMilliseconds)
    {
        var hasReleased = false;
        foreach (var queue in Replica.Leads ? Table.Queues : [])
        {
            hasReleased |= SessionLeases.Release(queue.Subscription);
        }

        if (hasReleased)
        {
            Propose(nowMilliseconds);
            Replica.CallAt(nowMilliseconds + ReleaseRetryMs);
        }
    }

    /// <summary>How many records may be delivered now that never were, and when others are due.</summary>
    private (long Ready, long DueAt) LookAhead(SubscriptionInfo subscription)
    {
        var (queue, limits) = (QueueOf(subscription), LimitsOf(subscription));
        if (BacklogOf(subscription) is not { } backlog)
        {
            return (queue.NewRecords(Bounds.PlainEnd, limits), queue.NextDue(limits));
        }

        var ready = HasReady(subscription) ? Math.Min(backlog.Ready, limits.RoomForNew(queue.Runs)) : 0;
        return (ready, NextDueOf(queue, backlog, limits));
    }

    private void WakeAllReceivers()
    {
        foreach (var (_, waiters) in _waiting.Values)
        {
            waiters.WakeAll();
        }

        _waiting.Clear();
        _shares.Clear();
        Priorities.IsUnused = false;
    }
}
