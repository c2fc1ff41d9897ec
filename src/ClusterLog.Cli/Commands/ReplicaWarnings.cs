using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>Warnings about even replica counts. They change neither the output nor the exit code.</summary>
internal static class ReplicaWarnings
{
    private const int NamedMax = 5;

    public static void WarnIfEven(this CommandContext context, string topic, int replicas)
    {
        if (ReplicaAdvice.Warning($"Topic {topic}", replicas) is { } warning)
        {
            context.Warn(warning);
        }
    }

    /// <summary>A manual assignment can give a partition another count than its topic has.</summary>
    public static void WarnIfEven(this CommandContext context, TopicDescription topic)
    {
        var counts = topic.Partitions.Select(static partition => partition.Replicas.Count).Prepend(topic.ReplicaCount);
        context.WarnIfEven(topic.Name, counts.FirstOrDefault(ReplicaAdvice.IsEven));
    }

    public static void WarnIfEven(this CommandContext context, IReadOnlyList<TopicSummary> topics)
    {
        var even = topics.Where(static topic => ReplicaAdvice.IsEven(topic.ReplicaCount)).ToList();
        foreach (var topic in even.Take(NamedMax))
        {
            context.WarnIfEven(topic.Name, topic.ReplicaCount);
        }

        if (even.Count > NamedMax)
        {
            context.Warn($"In all, {even.Count} topics have an even replica count. See `clusterlog topic list`.");
        }
    }
}
