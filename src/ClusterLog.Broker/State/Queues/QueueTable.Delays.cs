using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Queues;

/// <content>Cancelled and rescheduled records.</content>
internal sealed partial class QueueTable
{
    /// <summary>Null until a delayed record is changed, which needs feature level 38.</summary>
    public ChangedDelays? Delays
    {
        get;
        set
        {
            field = value;
            foreach (var queue in _queues.Values)
            {
                queue.Delays = value;
            }
        }
    }

    /// <summary>A cancelled record looks finished, but must not be redriven as finished records can.</summary>
    private bool RedeliversCancelled(SettleChange settle) =>
        settle.Verb == SettleVerb.Redeliver && Delays?.Cancelled.CountIn(settle.First, settle.First + settle.Count) > 0;

    /// <summary>After a seek, a discard may reach a cancelled record, which must not become a dead letter.</summary>
    private DiscardChange WithoutCancelled(DiscardChange discard) =>
        Delays is null ? discard : discard with { Ranges = Delays.WithoutCancelled(discard.Ranges) };

    /// <summary>Takes a link's copy, which also applies to the queues that the link has not replaced.</summary>
    private void InstallDelays(ChangedDelays copy)
    {
        Delays = copy;
        foreach (var queue in Queues)
        {
            foreach (var (first, end) in copy.Cancelled.RangesIn(queue.Aside.First ?? queue.Next, queue.Next))
            {
                queue.Aside.Remove(first, end);
            }
        }
    }
}
