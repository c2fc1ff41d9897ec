using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Lets batches into a partition as long as what waits there is within its limits: refuses others, or has them wait in the order in
/// which they came. What waits so is bounded by <see cref="MachineServices.BytesHeld"/>. Owned by the group's shard.
/// Batches also wait here while this broker has used its share of their tenant's room.
/// </summary>
internal sealed class DepthGate(Partition partition)
{
    /// <summary>What a batch that is held takes beside its own bytes, about.</summary>
    private const int OverheadBytes = 1024;

    private readonly Queue<ProduceWork> _held = new();
    private Limited[] _limited = [];
    private long _nextDeadline = long.MaxValue;
    private bool _isServing;

    /// <summary>Whether batches wait.</summary>
    public bool IsHolding => _held.Count > 0;

    /// <summary>The partition has its replica, or other settings.</summary>
    public void Configure()
    {
        var (topic, subscriptions) = (partition.Address.Config.Depth, partition.Address.ServedSubscriptions);
        _limited =
        [
            .. subscriptions.Where(static known => known.Settings.Depth.Guards).Select(known => Limit(known.Settings.Depth, known)),
            .. topic.Guards ? [Limit(topic, null)] : Array.Empty<Limited>(),
        ];
        if (subscriptions.Any(static known => known.Settings.Depth.Sheds || known.Settings.Policy.TtlMs is not null)
            || partition.ExistingQueues is { Table.ExpiriesEnd: > 0 })
        {
            // Also where no worker has ever come.
            partition.Queues.LookForExcess();
        }
    }

    /// <summary>Whether a batch may be appended now. Where not, it has been refused, or is held.</summary>
    /// <param name="isAdmitted">The batch continues a transaction, so it must not wait for a depth limit.</param>
    public bool TryPass(ProduceWork work, bool isAdmitted)
    {
        if (_isServing || (isAdmitted && _limited.Length > 0))
        {
            // There was room for it a moment ago. Not held once more, which would put it behind the others.
            return true;
        }

        if (FindOverfilled(work) is { } overfilled)
        {
            work.Fail(ErrorCode.QueueFull, Describe(overfilled));
            return false;
        }

        // One that must not wait overtakes those that wait only for their tenant.
        if (IsHolding && !(work.MustNotWait && _held.Peek().WaitsForTenant))
        {
            // Behind those that came before, or not at all, be there room by now or not.
            if (!TryHold(work))
            {
                work.Fail(
                    ErrorCode.QueueFull,
                    $"{partition.Address} is full, and the broker has no memory to hold another waiting batch.");
            }

            return false;
        }

        if (_limited.Length == 0 || FindFull(work, UnixNow) is not { } full)
        {
            if (!work.WaitsForTenant)
            {
                return true;
            }

            HoldForTenant(work);
            return false;
        }

        if (full.Limits.Overflow != Overflow.Hold || !TryHold(work))
        {
            work.Fail(ErrorCode.QueueFull, Describe(full));
        }

        return false;
    }

    /// <summary>
    /// Refuses a batch that cannot be appended; save that one which is not the next of its producer may follow one that is held, and
    /// is held behind it. If its tenant is full, it probably follows one that was refused, and gets the same error.
    /// </summary>
    public void Refuse(ProduceWork work, in SequenceCheck check)
    {
        var mayFollow = check.Code is ErrorCode.OutOfOrderSequence or ErrorCode.UnknownProducer;
        if (mayFollow && IsHolding && !_isServing && TryHold(work))
        {
            return;
        }

        if (mayFollow && work.Tenant?.Refuse(freesSpace: false) is { } refusal)
        {
            work.Fail(ErrorCode.TenantLimitExceeded, refusal);
        }
        else
        {
            work.Fail(check.Code, check.Message);
        }
    }

    /// <summary>Lets in what waits, as far as there is room, and gives up what has waited for too long.</summary>
    public void Serve(long nowMilliseconds)
    {
        ExpireOverdue(nowMilliseconds);
        if (!IsHolding)
        {
            return;
        }

        // One whose predecessor is gone is refused now, and not held once more.
        _isServing = true;
        var unixNow = UnixNow;
        while (_held.TryPeek(out var next)
            && (!partition.IsServing || (FindFull(next, unixNow) is null && !next.WaitsForTenant)))
        {
            partition.Produce(Take());
        }

        _isServing = false;
    }

    /// <summary>What a held batch counts against <see cref="MachineServices.BytesHeld"/>.</summary>
    public static long WeightOf(ProduceWork work) => work.Batch.Length + OverheadBytes;

    private Limited Limit(DepthLimits limits, SubscriptionInfo? subscription) =>
        new(limits, subscription, limits.AgeMs == DepthLimits.Unlimited ? null : new AgeLimit(partition, subscription, limits.AgeMs));

    private void HoldForTenant(ProduceWork work)
    {
        if (!TryHold(work))
        {
            work.Fail(
                ErrorCode.TooManyRequests,
                $"The tenant of {partition.Address} is throttled, because it is near its limit on stored bytes.");
        }
    }

    private bool TryHold(ProduceWork work)
    {
        if (work.MustNotWait || !partition.Replica.Host().BytesHeld.TryTake(WeightOf(work)))
        {
            return false;
        }

        _held.Enqueue(work);
        _nextDeadline = Math.Min(_nextDeadline, work.DeadlineMilliseconds);
        work.OnHeld();
        return true;
    }

    private ProduceWork Take()
    {
        var work = _held.Dequeue();
        partition.Replica.Host().BytesHeld.Give(WeightOf(work));
        return work;
    }

    private void ExpireOverdue(long nowMilliseconds)
    {
        if (nowMilliseconds < _nextDeadline)
        {
            return;
        }

        _nextDeadline = long.MaxValue;
        for (var left = _held.Count; left > 0; left--)
        {
            if (_held.Peek().DeadlineMilliseconds <= nowMilliseconds)
            {
                Take().Fail(ErrorCode.QueueFull, $"{partition.Address} was still full when the batch timed out.");
            }
            else
            {
                // Once around, so that all keep their order.
                var work = _held.Dequeue();
                _held.Enqueue(work);
                _nextDeadline = Math.Min(_nextDeadline, work.DeadlineMilliseconds);
            }
        }
    }

    private Limited? FindFull(ProduceWork work, long unixNow)
    {
        foreach (var limited in _limited)
        {
            // Queues can send letters to each other, so letters that wait must not keep out a broker's batch.
            var letters = work.IsFromBroker ? 0 : CountLetters(limited);
            var waiting = WaitingOf(limited);
            if (IsFullBySize(limited, waiting, limited.Limits.Less(letters, bytes: 0))
                || (waiting.Count > 0 && limited.Age is { } age && age.IsExceeded(waiting.First, unixNow)))
            {
                return limited;
            }
        }

        return null;
    }

    /// <summary>
    /// The limit that a broker's batch of several records would exceed. From feature level 39 on, its sender tries
    /// again with fewer. A single record meets the limits as a client's does.
    /// </summary>
    private Limited? FindOverfilled(ProduceWork work)
    {
        var more = work.Header.RecordCount - 1;
        if (!work.IsFromBroker || more == 0 || partition.Replica.Services.FeatureLevel() < FeatureLevel.ExactGrowth)
        {
            return null;
        }

        foreach (var limited in _limited)
        {
            if (IsFullBySize(limited, WaitingOf(limited), limited.Limits.Less(more, work.Batch.Length)))
            {
                return limited;
            }
        }

        return null;
    }

    /// <summary>The dead letters that count against a queue's length.</summary>
    private long CountLetters(Limited limited) =>
        limited.Subscription is { } queue
        && partition.Replica.Host().UnroutedLetters.TryGetValue(queue.Id, out var sent)
            ? sent + partition.Queues.QueueOf(queue).Runs.Dead
            : 0;

    // What is on its way counts too: else a leader would take in as much as comes until the next commit.
    private WaitingRecords WaitingOf(Limited limited)
    {
        var end = partition.Replica.Log.NextOffset;
        return limited.Subscription is { } subscription
            ? partition.Queues.WaitingOf(subscription, end)
            : partition.Records.Find(partition.StartOffset, end);
    }

    /// <param name="limits">What is left of its limits; null for nothing.</param>
    private bool IsFullBySize(Limited limited, WaitingRecords waiting, DepthLimits? limits) =>
        limits is null
        || (waiting.Count > 0
            && partition.Estimator.Reaches(waiting, limits)
            && (limited.Subscription is not { } queue
                || !partition.Replica.Host().HasExactLimits(queue.Name)
                || partition.DueLength.IsFull(queue, limits)));

    private long UnixNow => partition.UnixNow;

    private string Describe(Limited full)
    {
        var (count, first) = WaitingOf(full);
        var who = full.Subscription is { } subscription ? $"subscription '{subscription.Name}' has" : "the topic has";
        var letters = CountLetters(full) is > 0 and var unrouted ? $", {unrouted} dead letters are not routed" : "";
        return $"{partition.Address} is full: {count} records are waiting from offset {first}{letters}, and {who} "
            + DepthDescriptors.Describe(full.Limits) + ".";
    }

    /// <param name="Limits">Which hold.</param>
    /// <param name="Subscription">Whose queue they are of; null for all that the partition holds.</param>
    /// <param name="Age">Checks the age limit; null without one.</param>
    private sealed record Limited(DepthLimits Limits, SubscriptionInfo? Subscription, AgeLimit? Age);
}
