using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <content>Key order across a growth: what a child waits for, and what an ancestor holds back.</content>
internal sealed partial class PartitionQueues
{
    /// <summary>A list covers the records that fall due while it is valid, and a second for the clocks.</summary>
    private const long DueWithinMs = SubscriptionGate.ValidMs + 1_000;

    private readonly Dictionary<LogIndex, SubscriptionGate> _gates = [];

    /// <summary>The split whose records may hold back keys here; null if none can.</summary>
    public ParentSplit? UnfinishedSplitOf(SubscriptionInfo subscription) =>
        _partition.Address.Config.Splits is { } splits
        && subscription.Settings.IsByKey
        && _gates.GetValueOrDefault(subscription.Id) is not { IsOpen: true }
            ? splits.ParentOf(_partition.Address.Partition)
            : null;

    /// <summary>Whether records are held back by what the ancestors said before a time, or have yet to say.</summary>
    /// <param name="since">On the shard's clock.</param>
    public bool AwaitsAncestors(SubscriptionInfo subscription, long since) =>
        _gates.TryGetValue(subscription.Id, out var gate)
        && gate.AskedAt <= since
        && subscription.Settings.IsByKey
        && !IsPaused(subscription)
        && HasUnfinished(subscription)
        && (gate.HoldsAll || (BacklogOf(subscription) is { } backlog && gate.Keys.Any(backlog.HasWaitingFor)));

    /// <summary>The keys that the unfinished records below a split offset hold back in the descendants.</summary>
    /// <param name="sorts">Whether the log may be read to find out.</param>
    public HeldKeys FindHeldKeys(SubscriptionInfo subscription, long splitOffset, bool sorts)
    {
        if (_partition.Address.Config.IsReadOnly || BacklogOf(subscription) is not { Order: QueueOrder.Key } backlog)
        {
            return new(ParentState.Unfinished, []);
        }

        // A failover can lose the end of the parent.
        var end = Math.Min(splitOffset, Replica.Log.NextOffset);

        // This moves the records of busy keys out of the ready window, which makes room for reading on.
        var (queue, now) = (QueueOf(subscription), UnixNow);
        backlog.HasReady(now, queue);
        if (backlog.FindKeys(end, _partition.DelaysEnd, now + DueWithinMs, queue) is { } keys)
        {
            return keys.Count <= HeldKeys.Max ? new(ParentState.Listed, [.. keys]) : new(ParentState.Unfinished, []);
        }

        if (sorts)
        {
            CallSorter(backlog, queue);
        }

        // Otherwise workers must make room first, or a transaction must end.
        var canReadOn = backlog.HasRoomBelow(end, queue) && SortableEnd(queue) >= end;
        return new(canReadOn ? ParentState.Sorting : ParentState.Unfinished, []);
    }

    /// <summary>Whether the ancestors may hold back any key. Asks them if there is work here.</summary>
    private bool IsHeldByAncestors(SubscriptionInfo subscription)
    {
        if (UnfinishedSplitOf(subscription) is not { } split)
        {
            return false;
        }

        var id = subscription.Id;
        if (!_gates.TryGetValue(id, out var gate))
        {
            gate = _gates[id] = new(_partition, id, freed => OnAncestorsAnswered(id, freed));
        }

        // The end of a pending split changes the metadata, which wakes the receivers.
        if (!split.IsPending && HasUnfinished(subscription))
        {
            gate.Refresh();
        }

        return gate.HoldsAll;
    }

    private bool HasUnfinished(SubscriptionInfo subscription) =>
        QueueOf(subscription).LowWatermark < _partition.HighWatermark;

    private void OnAncestorsAnswered(LogIndex subscription, ulong[] freed)
    {
        if (_backlogs.TryGetValue(subscription, out var backlog) && Table.Find(subscription) is { } queue)
        {
            Array.ForEach(freed, key => backlog.Free(key, queue));
        }

        // Receivers that still wait have the gate ask again. Those that have gone must not.
        _waiting.GetValueOrDefault(subscription).Waiters?.Prune();
        WakeReceivers();
        CallSorter();
    }
}
