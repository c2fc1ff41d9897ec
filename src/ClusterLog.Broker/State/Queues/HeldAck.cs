using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// An ack of adjacent records that waits for its transaction's outcome. Meanwhile their lease neither expires nor can be settled.
/// </summary>
[WireRecord(Exact = true)]
internal readonly partial record struct HeldAck(LogIndex Subscription, long First, int Count, ulong Token)
{
    /// <summary>The lease end that marks a run as held.</summary>
    public const long Until = DeliveryAttributes.NotBeforeMax;

    /// <summary>Returns when the lease would have ended. Null, and nothing changes, if any record's lease is lost, expired or held.</summary>
    public long? TryHold(QueueTable queues, long now)
    {
        var runs = FindLeased(queues);
        if (runs.Count == 0 || runs.Sum(static run => run.Count) < Count || runs.Exists(run => run.At <= now || run.At == Until))
        {
            return null;
        }

        SetEnd(queues, runs, Until);
        return runs.Min(static run => run.At);
    }

    /// <summary>Restores the lease of the records that no seek or retention has removed, and returns the changes that would ack them.</summary>
    public List<QueueChange> Release(QueueTable queues, long leasedUntil)
    {
        var (runs, subscription) = (FindLeased(queues), Subscription);
        SetEnd(queues, runs, leasedUntil);
        return [.. runs.Select(run => new SettleChange(subscription, run.First, (int)run.Count, run.Token, SettleVerb.Ack, 0, 0, string.Empty))];
    }

    private List<QueueRun> FindLeased(QueueTable queues)
    {
        var (runs, token) = (new List<QueueRun>(), Token);
        queues.Find(Subscription)?.Runs.Peek(First, First + Count, runs);
        return runs.FindAll(run => run.State == RunState.Leased && run.Token == token);
    }

    private void SetEnd(QueueTable queues, List<QueueRun> runs, long at)
    {
        foreach (var run in runs)
        {
            var all = queues.Find(Subscription)!.Runs;
            all.Remove(run.First, run.End);
            all.Add(run with { At = at });
        }
    }
}
