using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Slows a partition's producers while the brokers are behind with its dead letters or delayed messages. A batch waits
/// until they have caught up, or for <see cref="HoldMsMax"/>. It is never refused, because the cause may be another
/// queue that is full or missing. Owned by the group's shard.
/// </summary>
internal sealed class LetterPace(Partition partition)
{
    /// <summary>A backlog below this many records is ordinary.</summary>
    public const int BacklogMax = 10_000;

    /// <summary>How long a backlog must last. Records expire in bursts, once a second.</summary>
    public const long BurstMsMax = 2_000;

    public const long HoldMsMax = 1_000;

    private const long LookIntervalMs = 50;

    private readonly Queue<(ProduceWork Work, long Until)> _held = new();
    private long _nextLookAt = long.MinValue;
    private long _lastLookAt;
    private long? _behindSince;

    public bool IsHolding => _held.Count > 0;

    /// <summary>The records that the brokers have yet to pass on from a partition.</summary>
    public static long CountBacklog(Partition partition)
    {
        var backlog = 0L;
        foreach (var queue in partition.OpenQueues)
        {
            backlog += queue.Runs.Dead;
        }

        if (FindForwarded(partition) is { } forwarded)
        {
            backlog += partition.Queues.EstimateOf(forwarded).Ready;
        }

        return backlog;
    }

    /// <summary>Whether a batch may go on now. Otherwise it is held, behind the earlier ones.</summary>
    public bool TryPass(ProduceWork work)
    {
        // A batch comes here again after each later wait, and must not change places with its successors.
        var isFirstVisit = !work.HasMetPace;
        work.HasMetPace = true;
        var now = partition.Replica.NowMilliseconds;
        if (!isFirstVisit || IsExempt(work) || (!IsHolding && !IsBehind(now)))
        {
            return true;
        }

        var host = partition.Replica.Host();
        if (!host.BytesHeld.TryTake(DepthGate.WeightOf(work)))
        {
            Release(until: long.MaxValue);
            return true;
        }

        _held.Enqueue((work, now + Math.Min(HoldMsMax, (work.DeadlineMilliseconds - now) / 2)));
        host.Metrics.BatchPaced();
        work.OnHeld();
        return false;
    }

    /// <summary>Lets the batches go on that need not wait any longer.</summary>
    public void Serve(long now)
    {
        if (IsHolding)
        {
            Release(until: partition.IsServing && IsBehind(now) ? now : long.MaxValue);
        }
    }

    /// <summary>The queue that brokers empty into an exchange, if the partition is one of those.</summary>
    private static SubscriptionInfo? FindForwarded(Partition partition) =>
        partition.ExistingQueues is not null && partition.Replica.Host().IsForwarded(partition.Address.Topic)
            ? partition.Address.FindServed(partition.Address.Topic)
            : null;

    // What brokers append is how a backlog shrinks, and queues can form a cycle. The exception passes the backlog of
    // an exchange on to the queue whose letters go there, and so to its producers.
    private bool IsExempt(ProduceWork work) =>
        work.IsFromBroker && !(work.HoldsLetters && FindForwarded(partition) is not null);

    private bool IsBehind(long now)
    {
        if (partition.ExistingQueues is not { } queues)
        {
            return false;
        }

        if (now >= _nextLookAt)
        {
            // Nobody looks while no batch comes, and the backlog may have ended meanwhile.
            var since = now - _lastLookAt <= BurstMsMax ? _behindSince ?? now : now;
            var backlogMax = Math.Min(BacklogMax, queues.DeadMax);
            _behindSince = CountBacklog(partition) >= backlogMax ? since : null;
            _lastLookAt = now;
            _nextLookAt = now + LookIntervalMs;
        }

        return now - _behindSince >= BurstMsMax;
    }

    private void Release(long until)
    {
        while (_held.TryPeek(out var first) && first.Until <= until)
        {
            _held.Dequeue();
            partition.Replica.Host().BytesHeld.Give(DepthGate.WeightOf(first.Work));
            partition.Produce(first.Work);
        }
    }
}
