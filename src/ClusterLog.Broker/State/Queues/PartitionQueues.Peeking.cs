using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Queues;

/// <content>Looking at records without taking them.</content>
internal sealed partial class PartitionQueues
{
    /// <summary>
    /// The records of a state, in the order in which workers get them. Where the log is yet to be read for more it is, and more may be
    /// found later.
    /// </summary>
    public List<QueueRun> Peek(SubscriptionInfo subscription, WorkState state, int recordsMax, bool parksDead = false)
    {
        var queue = QueueOf(subscription);
        var runs = queue.Peek(state, UnixNow).Select(static run => (Run: run, run.Rank));
        if (state is WorkState.Ready or WorkState.Delayed)
        {
            runs = runs.Concat(PeekNew(subscription, queue, state, recordsMax).Select(static run => (run, (int)run.Priority)));
        }

        if (state == WorkState.Parked && parksDead)
        {
            // A dead run's At is its letter's number, which is no time.
            runs = runs.Concat(queue.Runs.InLetterOrder.Select(static run => (run with { At = 0 }, run.Rank)));
        }

        if (state == WorkState.Ready && subscription.Settings.Order == QueueOrder.Strict)
        {
            runs = runs.OrderByDescending(static ranked => ranked.Rank);
        }

        List<QueueRun> found = [];
        foreach (var (run, _) in runs.TakeWhile(_ => recordsMax > 0))
        {
            found.Add(run.Cut(run.First, Math.Min(run.End, run.First + recordsMax)));
            recordsMax -= (int)found[^1].Count;
        }

        return found;
    }

    /// <summary>What has become of a queue's records in the last minute.</summary>
    public QueueCounts LastMinuteOf(PartitionQueue queue) => queue.Rates.LastMinute(UnixNow);

    private IEnumerable<QueueRun> PeekNew(SubscriptionInfo subscription, PartitionQueue queue, WorkState state, int recordsMax)
    {
        if (BacklogOf(subscription) is not { } backlog)
        {
            var count = state == WorkState.Ready ? Math.Min(recordsMax, queue.NewRecords(Bounds.PlainEnd, QueueLimits.None)) : 0;
            return queue.Freed.KeptFrom(queue.Next, count).Select(static range => new QueueRun(range.First, range.End, RunState.Waiting));
        }

        CallSorter(backlog, queue);
        if (state == WorkState.Delayed)
        {
            // It may know a record twice, or one that was handed out by now.
            return backlog.PeekDelayed(recordsMax, UnixNow)
                .Where(record => queue.Aside.Contains(record.Offset) && record == record.Rescheduled(queue))
                .Select(static record => new QueueRun(record.Offset, record.Offset + 1, RunState.Waiting) { At = record.NotBefore })
                .Distinct();
        }

        // As a receive does that comes to nothing.
        var picked = Pick(subscription, recordsMax)!;
        Settle(subscription, picked);
        return picked.Picks.Select(static pick => new QueueRun(pick.First, pick.First + pick.Count, RunState.Waiting) { Priority = pick.Priority });
    }
}
