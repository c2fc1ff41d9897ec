using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Enforces <c>overflow=drop-oldest</c> of a partition's subscriptions, sparing <see cref="ScheduledWork"/>. Also runs
/// <see cref="QueueExpiry"/>. Owned by the group's shard.
/// </summary>
internal sealed class QueueShedder(IRetentionHost partition) : IQueueShedder
{
    /// <summary>Minimum time to the next check after one that dropped nothing.</summary>
    private const long RecheckMilliseconds = 1_000;

    private UnattendedProposal? _proposal;
    private int _sparedRanges;
    private QueueExpiry? _expiry;

    // Whether a sweep was due while the last proposal was under way.
    private bool _isSweepOwed;

    // The high watermark at the last look for an excess.
    private long _shedAt;

    /// <inheritdoc/>
    public bool IsBusy => _proposal is { IsAnswered: false } || _expiry is { IsBehind: true };

    private Replica Replica => partition.Replica;

    private PartitionQueues Queues => partition.Queues;

    // A mirror's queues drop only what their source has dropped.
    private bool IsOff => partition.Address.Config.IsReadOnly;

    private bool CanPropose =>
        !IsOff && partition.IsServing && _proposal is not { IsAnswered: false } && !Queues.IsGoingBack;

    /// <summary>Schedules <see cref="Shed"/> for when a limit is exceeded.</summary>
    public void Schedule()
    {
        if (IsOff)
        {
            return;
        }

        var hasTtl = partition.Address.ServedSubscriptions.Any(static subscription => subscription.Settings.Policy.TtlMs is not null);
        _expiry = hasTtl || Queues.Table.ExpiriesEnd > partition.StartOffset ? _expiry ?? new QueueExpiry(partition) : null;
        _expiry?.OnChanged(hasTtl);
        if (_isSweepOwed && CanPropose)
        {
            // The timer alone would go on only once a second.
            _isSweepOwed = false;
            Replica.CallSoon();
        }

        Schedule(_sparedRanges > ScheduledWork.RangesPerCommitMax ? RecheckMilliseconds : 0);
    }

    /// <inheritdoc/>
    public long TtlEnd(SubscriptionInfo subscription) => _expiry?.TtlEnd(subscription) ?? 0;

    /// <inheritdoc/>
    public bool HasDiscards(SubscriptionInfo subscription, long end, bool includesLater)
    {
        var waiting = Queues.WaitingOf(subscription, partition.StableOffset);
        if (waiting.Count == 0 || waiting.First >= end)
        {
            return false;
        }

        Schedule();
        return (subscription.Settings.Depth.Sheds && FindExcess(subscription) is not null)
            || _expiry?.HasExpired(subscription, Math.Min(end, partition.StableOffset), includesLater) == true;
    }

    /// <inheritdoc/>
    public void ShedBeforeLeases()
    {
        if (_shedAt != partition.HighWatermark && _sparedRanges == 0 && !Queues.IsGoingBack && !IsOff
            && partition.Address.ServedSubscriptions.Any(static subscription => subscription.Settings.Depth.Sheds))
        {
            ProposeWithExcess([]);
        }
    }

    /// <summary>On the leader, proposes to drop what exceeds the limits.</summary>
    public void Shed()
    {
        if (!CanPropose)
        {
            _isSweepOwed = _expiry is not null;
            _expiry?.CallAt(0);
            return;
        }

        List<QueueChange> changes = [];
        _expiry?.Sweep(changes);
        ProposeWithExcess(changes);
    }

    private void ProposeWithExcess(List<QueueChange> changes)
    {
        (_sparedRanges, _shedAt) = (0, partition.HighWatermark);
        foreach (var subscription in partition.Address.ServedSubscriptions)
        {
            if (subscription.Settings.Depth.Sheds && FindExcess(subscription) is var (excess, count))
            {
                var byCount = count > 0 ? Queues.SkipWaiting(subscription, count) : 0;
                Drop(subscription, excess with { BySize = Math.Max(excess.BySize, byCount) }, changes);
            }
        }

        if (changes.Count > 0)
        {
            Propose(new QueueCommand(partition.UnixNow, changes).Encode());
        }

        Schedule(RecheckMilliseconds);
    }

    private void Schedule(long waitMin)
    {
        if (!CanPropose)
        {
            return;
        }

        var wait = long.MaxValue;
        foreach (var subscription in partition.Address.ServedSubscriptions)
        {
            if (subscription.Settings.Depth.Sheds)
            {
                wait = Math.Min(wait, Math.Max(waitMin, TimeToExcess(subscription)));
            }
        }

        if (wait == 0)
        {
            Replica.CallSoon();
        }
        else if (wait < long.MaxValue)
        {
            Replica.CallAt(Replica.NowMilliseconds + wait);
        }
    }

    private long TimeToExcess(SubscriptionInfo subscription)
    {
        if (FindExcess(subscription) is not null)
        {
            return 0;
        }

        var (age, waiting) = (subscription.Settings.Depth.AgeMs, Queues.WaitingOf(subscription, partition.StableOffset));
        if (partition.Delays.MayHaveFrom(waiting.First) && NeedsDueLength(subscription, waiting))
        {
            // Delayed messages start to count when they are due.
            return RecheckMilliseconds;
        }

        return age != DepthLimits.Unlimited && waiting.Count > 0 && partition.Ages.TimeAt(waiting.First) is { } oldest
            ? oldest - Excess.CutoffOf(age, partition.ConfirmedNow) + 1
            : long.MaxValue;
    }

    /// <summary>The excess by offsets, and how many records too many wait; null within the limits. Runs after each commit.</summary>
    private (Excess Excess, long Count)? FindExcess(SubscriptionInfo subscription)
    {
        var (limits, waiting) = (subscription.Settings.Depth, Queues.WaitingOf(subscription, partition.StableOffset));
        if (waiting.Count == 0)
        {
            return null;
        }

        var cutoff = Excess.CutoffOf(limits.AgeMs, partition.ConfirmedNow);
        var excess = new Excess(0, cutoff != Excess.NoCutoff ? partition.Ages.SkipOlder(waiting.First, cutoff) : 0, cutoff);
        if (NeedsDueLength(subscription, waiting))
        {
            excess = excess with { BySize = partition.DueLength.PassExcess(subscription) };
            return excess.End > waiting.First ? (excess, 0) : null;
        }

        var max = limits.Records == DepthLimits.Unlimited ? long.MaxValue : limits.Records;
        if (limits.Bytes != DepthLimits.Unlimited && partition.Estimator.BytesOf(waiting) is var bytes && bytes > limits.Bytes)
        {
            if (partition.Address.Config.DeletesAcked || !partition.Freed.IsEmpty)
            {
                // Dropped records are deleted here, and those that wait may be far smaller than the average.
                var ranges = Queues.Table.Find(subscription.Id)?.WaitingBackwards(partition.StableOffset, RecordEstimator.RangesWeighedMax)
                    ?? partition.Freed.KeptBackwards(waiting.First, partition.StableOffset);
                excess = excess with { BySize = partition.Estimator.PassExcess(ranges, limits.Bytes) };
            }
            else
            {
                max = Math.Min(max, (long)((double)waiting.Count * limits.Bytes / bytes));
            }
        }

        return excess.End > waiting.First || waiting.Count > max ? (excess, waiting.Count - max) : null;
    }

    /// <summary>Whether an AMQP queue seems full, but perhaps only by its overhead or its delayed messages.</summary>
    private bool NeedsDueLength(SubscriptionInfo subscription, WaitingRecords waiting) =>
        (subscription.Settings.Depth.Bytes != DepthLimits.Unlimited || partition.Delays.MayHaveFrom(waiting.First))
        && partition.Estimator.Reaches(waiting, subscription.Settings.Depth)
        && Replica.Host().HasExactLimits(subscription.Name);

    private void Drop(SubscriptionInfo subscription, Excess excess, List<QueueChange> changes)
    {
        var (queue, first) = (Queues.Table.Find(subscription.Id), Queues.WaitingOf(subscription, partition.StableOffset).First);
        var spared = ScheduledWork.FindSpared(partition, subscription.Id, queue?.LowWatermark ?? first, excess);
        _sparedRanges += spared.Count;
        var end = FirstSpared([(queue?.Next ?? first, long.MaxValue)]);
        if (end < excess.End)
        {
            // The queue can pass a new record only after the sorter has applied the filter and set it aside.
            Replica.Host().OnToSort(Replica.Group, subscription.Id);
        }

        var waiting = Queues.WaitingRanges(subscription, end);
        if (subscription.Settings.Policy.DeadLettersDiscards is true)
        {
            Queues.AddDiscard(subscription, OffsetRanges.Except(waiting, spared), DiscardReason.Overflow, changes);
        }
        else if (spared.Count > 0 && queue is not null && Replica.Services.FeatureLevel() >= FeatureLevel.Safeguards)
        {
            var command = new ExpireCommand(subscription.Id, end, [.. OffsetRanges.Except(waiting, spared).Take(ExpireCommand.RangesMax)]);
            if (command.Ranges.Count > 0)
            {
                Propose(command.Encode());
            }
        }
        else if (Math.Min(end, FirstSpared(waiting)) is var below && below > first)
        {
            // By offset, not by count: a count would also drop delayed records that commit before this entry.
            changes.Add(new OpenChange(subscription.Id, subscription.StartOf(partition.Address)));
            changes.Add(new ShedChange(subscription.Id, below, long.MaxValue));
        }

        long FirstSpared(IEnumerable<(long First, long End)> among) =>
            OffsetRanges.Intersect(spared, among).Select(static range => range.First).FirstOrDefault(excess.End);
    }

    private void Propose(ReadOnlyMemory<byte> command)
    {
        _proposal = new UnattendedProposal { DeadlineMilliseconds = Replica.NowMilliseconds + QueueWork.CommitMilliseconds };
        Replica.Propose(_proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
    }
}
