using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Gives the dead records of a range the exception for their letters. It follows the changes that settle them, in the
/// same entry, so the text is logged once however many runs die. From feature level 38.
/// </summary>
/// <param name="Details">The chain of exceptions and their stack traces.</param>
[Command(118)]
internal sealed partial record ExplainChange(
    LogIndex Subscription,
    [WireField(Min = 0)] long First,
    [WireField(Min = 0)] long End,
    string Details) : QueueChange(Subscription)
{
    /// <summary>
    /// The most bytes of exceptions that the runs of a partition are given. Further letters get theirs only from
    /// the leader's <see cref="Machines.FailureDetails"/>.
    /// </summary>
    public const int PartitionBytesMax = 1 << 20;

    /// <summary>Null unless the item has an exception, and is about to dead-letter a record.</summary>
    public static ExplainChange? For(SettledItem item, SubscriptionInfo subscription, RunSet runs)
    {
        if (item.Details.Length == 0 || item.Verb is not (SettleVerb.Fail or SettleVerb.Reject))
        {
            return null;
        }

        var end = item.Offset + item.Count;
        List<QueueRun> found = [];
        runs.Peek(item.Offset, end, found);
        found.RemoveAll(run => run.Token != item.Token
            || (item.Verb == SettleVerb.Fail && !run.IsLastAttempt(subscription.Settings.FailuresMax)));
        return found.Count == 0
            ? null
            : new(subscription.Id, item.Offset, end, ShortText.Cut(item.Details, SettledItem.DetailsBytesMax));
    }

    /// <param name="runs">Those of the subscription's queue.</param>
    /// <param name="usedBytes">The <see cref="RunSet.DetailsBytes"/> of all queues of the partition.</param>
    public void Apply(RunSet runs, long usedBytes)
    {
        var bytes = Encoding.UTF8.GetByteCount(Details);
        List<QueueRun> found = [];
        runs.Peek(First, End, found);

        // A late report of another worker does not replace the exception that a record died of.
        foreach (var run in found.Where(static run => run.State == RunState.Dead && run.Details.Length == 0))
        {
            usedBytes += bytes;
            if (usedBytes > PartitionBytesMax)
            {
                return;
            }

            runs.Remove(run.First, run.End);
            runs.Add(run with { Details = Details });
        }
    }
}
