using ClusterLog.Client.Managing;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>Warnings that a listing leaves something out.</summary>
internal static class PartialResult
{
    private const int NamedMax = 10;

    /// <summary>Names the partitions whose leaders did not answer, if there are any.</summary>
    public static void WarnUnanswered(this CommandContext context, IEnumerable<TopicPartition> unanswered)
    {
        var partitions = unanswered.Distinct().ToList();
        if (partitions.Count > 0)
        {
            var more = partitions.Count > NamedMax ? $" and {partitions.Count - NamedMax} more" : "";
            var named = string.Join(", ", partitions.Take(NamedMax));
            context.Warn($"The result is incomplete: no leader answered for {named}{more}.");
        }
    }

    /// <summary>For a read that ended at open transactions, if there were any.</summary>
    public static void WarnHeld(this CommandContext context, IReadOnlyList<HeldOffsets> held)
    {
        if (HeldOffsets.Warning(held) is { } warning)
        {
            context.Warn($"{warning} See `clusterlog transaction list`.");
        }
    }

    /// <summary>For a listing that ended at a limit which the user did not choose.</summary>
    public static void WarnDefaultLimit(this CommandContext context, long limit) =>
        context.Warn($"Stopped at the default limit of {limit}; raise --limit to see whether there are more.");
}
