using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>The records of a queue whose letters go next.</summary>
/// <param name="Runs">At least one. Their letters have consecutive numbers.</param>
internal sealed record DeadRecords(
    PartitionInfo Partition, SubscriptionInfo Subscription, IReadOnlyList<QueueRun> Runs, FailureDetails Details)
{
    public long FirstLetter => Runs[0].At;

    public long Count => Runs[^1].At + Runs[^1].Count - FirstLetter;

    /// <summary>The first letters of runs that ascend by letter, up to a gap in their numbers.</summary>
    public static List<QueueRun> Take(IEnumerable<QueueRun> dead, long lettersMax)
    {
        List<QueueRun> taken = [];
        foreach (var run in dead)
        {
            if (lettersMax == 0 || (taken is [.., var last] && last.At + last.Count != run.At))
            {
                break;
            }

            taken.Add(run.Cut(run.First, run.First + Math.Min(run.Count, lettersMax)));
            lettersMax -= taken[^1].Count;
        }

        return taken;
    }

    /// <summary>The exception for a letter of one of the runs: the replicated one, else one known here.</summary>
    public string? FindException(QueueRun run, long letter) =>
        run.Details.Length > 0 ? run.Details : Details.FindRecent(new(Partition.Group, Subscription.Id, letter));
}
