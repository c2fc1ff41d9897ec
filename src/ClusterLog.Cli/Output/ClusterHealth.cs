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
        Add(problems, status.Brokers.Count(broker => !broker.IsReachable), "broker", "unreachable");
        if (status.ControllerId is not { Value: not 0 })
        {
            problems.Add("no controller");
        }

        AddLogs(GroupCondition.Leaderless, "without a leader");
        AddLogs(GroupCondition.Failed, "with a failed replica");
        AddLogs(GroupCondition.Differ, "with diverged replicas");
        Add(problems, status.Totals.Lost, "partition", "lost");
        Add(problems, status.Unanswered.Count, "partition", "without a reachable replica");
        problems.AddRange(status.TopicsLackingReplicas.Select(
            static topic => $"topic {topic} is waiting for replicas on the added brokers"));
        return new ClusterHealth(problems, conditions);

        void AddLogs(GroupCondition condition, string what)
        {
            var groups = status.Groups.Where(group => conditions[group.GroupId] == condition).ToList();
            if (groups.Exists(static group => group.Topic is null))
            {
                problems.Add($"metadata log {what}");
            }

            Add(problems, groups.Count(static group => group.Topic is not null), "partition", what);
        }
    }

    private static void Add(List<string> problems, int count, string noun, string what)
    {
        if (count > 0)
        {
            problems.Add($"{HumanFormat.Count(count, noun)} {what}");
        }
    }
}
