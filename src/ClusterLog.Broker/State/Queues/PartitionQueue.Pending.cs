using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Queues.Pending;

namespace ClusterLog.Broker.State.Queues;

/// <content>What <see cref="PendingRules"/> needs of the queue.</content>
internal sealed partial class PartitionQueue
{
    /// <summary>The records that named consumers hold; null until the queue has had such a consumer.</summary>
    public PendingSet? Pending { get; set; }

    /// <summary>Adds to the figures that <see cref="TakeCounts"/> returns.</summary>
    public void Count(QueueCounts counts) => _counts += counts;

    /// <summary>Makes the done records of a range ready again, ahead of all new ones and in offset order.</summary>
    public void Requeue(long first, long end, int deliveries)
    {
        end = Math.Min(end, Next);
        List<QueueRun> runs = [];
        Runs.Peek(first, end, runs);
        var unfinished = runs.Select(static run => (run.First, run.End)).Concat(Aside.RangesIn(first, end)).Order();
        var done = OffsetRanges.Except(OffsetRanges.Except([(first, end)], unfinished), Freed.Ranges);
        foreach (var range in done.ToList())
        {
            Runs.Add(new QueueRun(range.First, range.End, RunState.Waiting) { At = 1, Deliveries = deliveries });
            _counts += new QueueCounts(Released: range.End - range.First);
        }
    }

    /// <summary>Pending records stay pending when they are trimmed. Returns how many were.</summary>
    private long TrimPendingTo(long start)
    {
        if (Pending is not { } pending || start <= pending.Start)
        {
            return 0;
        }

        var count = pending.Within(pending.Start, start).Sum(static run => run.Count);
        pending.Start = start;
        return count;
    }
}
