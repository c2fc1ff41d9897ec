namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// Splits each topic into contiguous ranges, one per subscriber, in one order of members. Topics with the same
/// subscribers and partition count therefore give a member the same partition numbers. Pure and deterministic.
/// </summary>
internal static class RangeAssignor
{
    /// <summary>For each topic, the position of the member that gets each partition.</summary>
    /// <param name="instanceIds">
    /// By position; empty for a dynamic member. Static members come first, in the order of these ids, so that their
    /// ranges do not depend on when they joined.
    /// </param>
    /// <param name="topics">Each has at least one subscriber.</param>
    public static int[][] Assign(IReadOnlyList<string> instanceIds, IReadOnlyList<SharedTopic> topics)
    {
        // Topics with the same subscribers share one array of them.
        var ordered = topics.Select(static topic => topic.Subscribers).Distinct().ToDictionary(
            static subscribers => subscribers,
            subscribers => subscribers
                .OrderBy(member => instanceIds[member].Length == 0)
                .ThenBy(member => instanceIds[member], StringComparer.Ordinal)
                .ToArray());
        return [.. topics.Select(topic => Split(topic.Holders.Length, ordered[topic.Subscribers]))];
    }

    private static int[] Split(int partitions, int[] members)
    {
        var (each, extra) = Math.DivRem(partitions, members.Length);
        return [.. members.SelectMany((member, i) => Enumerable.Repeat(member, i < extra ? each + 1 : each))];
    }
}
