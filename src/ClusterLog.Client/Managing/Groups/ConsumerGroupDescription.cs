using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A consumer group, with its members and progress.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="State">The group's state.</param>
/// <param name="Epoch">
/// The group epoch, which increases with each change of members, subscriptions or assignments.
/// </param>
/// <param name="Members">Its members, by id.</param>
/// <param name="Partitions">
/// The partitions that are assigned to a member or have a committed offset, ordered by topic and partition.
/// </param>
public sealed record ConsumerGroupDescription(
    string Name,
    GroupState State,
    long Epoch,
    IReadOnlyList<ConsumerGroupMember> Members,
    IReadOnlyList<ConsumerGroupPartition> Partitions)
{
    /// <summary>
    /// Whether delivery is paused. The state is <see cref="GroupState.Rebalancing"/> until all members have released
    /// their partitions.
    /// </summary>
    public bool IsPaused { get; init; }

    /// <summary>What an operator should know before resuming; null if there is nothing.</summary>
    internal string? ResumeWarning =>
        IsPaused && Members.Count > 0 && State == GroupState.Stable
        && (Partitions.Any(static one => one.CommittedOffset is null)
            || Members.SelectMany(static member => member.Topics)
                .Except(Partitions.Select(static one => one.Partition.Topic)).Any())
            ? "Some partitions have no committed offset. There, consumers that start at the latest offset will skip "
                + "the records produced during the pause. Reset the group's offsets to choose where they continue."
            : null;

    /// <summary>The unique id of the cluster that the offsets belong to; 0 if unknown.</summary>
    internal long ClusterId { get; init; }

    /// <summary>The existing partitions whose leaders did not answer, so that their lag is unknown.</summary>
    public IReadOnlyList<TopicPartition> Unanswered { get; init; } = [];
}
