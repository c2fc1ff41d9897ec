using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <content>Key order across a growth: what a child waits for, and what an ancestor holds back.</content>
internal sealed partial class PartitionQueues
{
    /// <summary>A list covers the records that fall due while it is valid, and a second for the clocks.</summary>
    private const long DueWithinMs = SubscriptionGate.ValidMs + 1_000;

    private readonly Dictionary<LogIndex, SubscriptionGate> _gates = [];
    private readonly Dictionary<LogIndex, DescendantGate> _descendantGates = [];

    /// <summary>The split whose records may hold back keys here; null if none can.</summary>
    public ParentSplit? UnfinishedSplitOf(SubscriptionInfo subscription) =>
        _partition.Address.Config.Splits is { } splits
        && subscription.Settings.IsByKey
        && _gates.GetValueOrDefault(subscription.Id) is not { IsOpen: true }
            ? splits.ParentOf(_partition.Address.Partition)
            : null;

    /// <summary>
    /// Whether records are held back by what other partitions said before a time, or have yet to say.
    /// </summary>
    /// <param name="since">On the shard's clock.</param>
    public bool AwaitsRelatives(SubscriptionInfo subscription, long since)
    {
        if (!subscription.Settings.IsByKey || IsPaused(subscription))
        {
            return false;
        }

        if (_descendantGates.TryGetValue(subscription.Id, out var descendants) && descendants.AwaitsAnswer(since))
        {
            return true;
        }

        return _gates.TryGetValue(subscription.Id, out var gate)
            && gate.AskedAt <= since
            && HasUnfinished(subscription)
            && (gate.HoldsAll || (BacklogOf(subscription) is { } backlog && gate.Keys.Any(backlog.HasWaitingFor)));
    }

    /// <summary>Those of an ancestor's keys of which a record is being worked on here.</summary>
    public HeldKeys FindBusyKeys(SubscriptionInfo subscription, IReadOnlyList<ulong> keys)
    {
        var runs = QueueOf(subscription).Runs;
        var backlog = _backlogs.GetValueOrDefault(subscription.Id);
        return new(ParentState.Listed, [.. keys.Where(key => runs.IsHeld(key) || backlog?.IsPicked(key) == true)]);
    }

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
            _descendantGates.GetValueOrDefault(subscription.Id)?.OnListed(keys);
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
            gate = _gates[id] = new(_partition, id, freed => OnRelativesAnswered(id, freed));
        }

        // The end of a pending split changes the metadata, which wakes the receivers.
        if (!split.IsPending && HasUnfinished(subscription))
        {
            gate.Refresh();
        }

        return gate.HoldsAll;
    }

    private void OnDelayedDue(LogIndex subscription, SortedRecord record)
    {
        var address = _partition.Address;
        if (address.Config.Splits?.IsBelowSplit(address.Partition, record.Offset) != true)
        {
            return;
        }

        if (!_descendantGates.TryGetValue(subscription, out var gate))
        {
            gate = new(_partition, subscription, freed => OnRelativesAnswered(subscription, freed));
            _descendantGates[subscription] = gate;
        }

        gate.OnDue(record, wasRescheduled: Table.Delays?.DueAtOf(record.Offset) is not null);
    }

    private bool IsHeldElsewhere(LogIndex subscription, ulong key) =>
        (_gates.TryGetValue(subscription, out var ancestors) && ancestors.Keys.Contains(key))
        || (_descendantGates.TryGetValue(subscription, out var descendants) && descendants.Holds(key));

    private void DropGates(LogIndex subscription)
    {
        _gates.Remove(subscription);
        _descendantGates.Remove(subscription);
    }

    private bool HasUnfinished(SubscriptionInfo subscription) =>
        QueueOf(subscription).LowWatermark < _partition.HighWatermark;

    private void OnRelativesAnswered(LogIndex subscription, ulong[] freed)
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
