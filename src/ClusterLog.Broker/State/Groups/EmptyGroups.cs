using ClusterLog.Broker.State.Groups.Kafka;

namespace ClusterLog.Broker.State.Groups;

/// <summary>Chooses the groups that a nearly full coordinator removes before their retention ends. Pure.</summary>
internal static class EmptyGroups
{
    private const int FullPercent = 90;
    private const int EvictedAtOnceMax = 100;

    /// <summary>A group that was used more recently may have a commit on its way into the log.</summary>
    private const long IdleMsMin = 60_000;

    /// <summary>
    /// The oldest groups with neither members nor offsets, if a command adds a group to a nearly full table.
    /// </summary>
    public static IEnumerable<ConsumerGroup> ToEvict(
        GroupTable table, GroupCommand command, GroupLimits limits, long unixNow)
    {
        var isNearlyFull = 100L * table.Groups.Count >= FullPercent * (long)limits.GroupsMax
            || 100 * table.SizeBytes >= FullPercent * limits.BytesMax;
        if (!isNearlyFull
            || command is not (JoinCommand or CommitCommand or KafkaJoinCommand or KafkaCommitCommand)
            || table.Groups.ContainsKey(GroupTable.NameOf(command)))
        {
            return [];
        }

        return table.Groups.Values
            .Where(group => group is { Members.Count: 0, OffsetCount: 0 } && group.UsedAt + IdleMsMin <= unixNow)
            .Where(group => !group.IsPaused && !table.PendingOf(group.Name).Any())
            .OrderBy(static group => group.UsedAt)
            .Take(EvictedAtOnceMax);
    }
}
