using ClusterLog.Client;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>A verdict on a cluster's state, for people, programs and the exit code alike.</summary>
/// <param name="Problems">What is wrong, in words; empty when nothing is.</param>
/// <param name="Conditions">The condition of each group, by its id.</param>
internal sealed record ClusterHealth(
    IReadOnlyList<string> Problems, IReadOnlyDictionary<long, GroupCondition> Conditions)
{
    /// <summary>Whether nothing is wrong.</summary>
    public bool IsHealthy => Problems.Count == 0;

    /// <summary>Judges a state.</summary>
    public static ClusterHealth Of(ClusterStatus status)
    {
        var conditions = status.Groups.ToDictionary(group => group.GroupId, GroupConditions.Of);
        var problems = new List<string>();
        Add(problems, status.Brokers.Count(broker => !broker.IsReachable), "broker", "not reachable");
        if (status.ControllerId is not { Value: not 0 })
        {
            problems.Add("no controller");
        }

        Add(problems, Count(GroupCondition.Leaderless), "group", "without a leader");
        Add(problems, Count(GroupCondition.Failed), "group", "with a failed replica");
        Add(problems, Count(GroupCondition.Differ), "group", "with replicas that differ");
        Add(problems, status.Totals.Lost, "partition", "lost");
        Add(problems, status.Unanswered.Count, "partition", "of which no broker that answers has a replica");
        problems.AddRange(status.TopicsLackingReplicas.Select(static topic => $"topic {topic} has yet to gain replicas on the added brokers"));
        return new ClusterHealth(problems, conditions);

        int Count(GroupCondition condition) => conditions.Values.Count(value => value == condition);
    }

    private static void Add(List<string> problems, int count, string noun, string what)
    {
        if (count > 0)
        {
            problems.Add($"{HumanFormat.Count(count, noun)} {what}");
        }
    }
}
