using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>Collects single records into ranges.</summary>
internal sealed class PendingRangeList
{
    public List<PendingRange> Ranges { get; } = [];

    public int RecordCount { get; private set; }

    /// <param name="run">The record's state.</param>
    public void Add(long offset, PendingRun run, bool isGone, string consumer = "")
    {
        RecordCount++;
        if (Ranges is [.., var last] && last.Offset + last.Count == offset
            && (last.Deliveries, last.DeliveredAtMs, last.IsGone) == (run.Deliveries, run.At, isGone)
            && last.Consumer == consumer)
        {
            Ranges[^1] = last with { Count = last.Count + 1 };
        }
        else
        {
            Ranges.Add(new PendingRange(offset, 1, run.Deliveries, run.At, isGone, consumer));
        }
    }
}
