using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>A copy of what a query selects of a queue's pending records and consumers.</summary>
internal sealed record PendingListing(
    PendingTotals Totals, IReadOnlyList<ListedConsumer> Consumers, IReadOnlyList<PendingRange> Records)
{
    /// <summary>Runs on the leader's shard.</summary>
    public static PendingListing Of(PartitionQueues queues, SubscriptionInfo subscription, PendingQuery query)
    {
        var (queue, now) = (queues.QueueOf(subscription), queues.UnixNow);
        var pending = queue.Pending ?? new PendingSet();
        var totals = new PendingTotals(
            pending.Count,
            pending.Lowest,
            pending.End - 1,
            queue.WaitingBelow(queue.Next).First,
            query.ListsConsumers ? queues.CountUndelivered(subscription) : -1,
            pending.RecordsRead,
            now);
        var consumers = (query.ListsConsumers ? pending.Holders : []).Select(holder =>
            new ListedConsumer(holder.Name, holder.Count, Math.Max(0, now - Math.Max(holder.SeenAt, holder.PolledAt))));
        return new(totals, [.. consumers], Select(pending, new GoneOffsets(queues.Bounds, queue.Freed), query, now));
    }

    private static List<PendingRange> Select(PendingSet pending, GoneOffsets gone, PendingQuery query, long now)
    {
        var found = new PendingRangeList();
        var recordsMax = Math.Min(query.RecordsMax, PendingLimits.RecordsPerRequestMax);
        var end = Math.Min(query.To, long.MaxValue - 1) + 1;
        var runs = query.Consumer.Length == 0 ? pending.Within(query.From, end)
            : pending.FindHolder(query.Consumer) is { } holder ? PendingRun.Within(holder.Runs, query.From, end)
            : [];
        foreach (var run in runs.TakeWhile(_ => found.RecordCount < recordsMax))
        {
            var isIdle = Math.Max(0, now - run.At) >= query.IdleMinMs;
            for (var offset = run.First; isIdle && offset < run.End && found.RecordCount < recordsMax; offset++)
            {
                found.Add(offset, run, gone.Contains(offset), run.Holder.Name);
            }
        }

        return found.Ranges;
    }
}
