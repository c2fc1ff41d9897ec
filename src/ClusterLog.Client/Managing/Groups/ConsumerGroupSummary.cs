using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A summary of a consumer group.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="State">The group's state.</param>
/// <param name="MemberCount">How many members it has.</param>
/// <param name="Epoch">
/// The group epoch, which increases with each change of members, subscriptions or assignments.
/// </param>
/// <param name="Coordinator">Its coordinator: a zero-based partition number of the topic <c>__groups</c>.</param>
public sealed record ConsumerGroupSummary(string Name, GroupState State, int MemberCount, long Epoch, int Coordinator)
{
    /// <summary>
    /// Whether delivery is paused. The state is <see cref="GroupState.Rebalancing"/> until all members have released
    /// their partitions.
    /// </summary>
    public bool IsPaused { get; init; }

    /// <summary>
    /// The unprocessed records in the partitions that have a committed offset. Set by
    /// <see cref="Admin.MeasureGroupsAsync"/>. Null if the group has committed nothing, or a leader did not answer.
    /// </summary>
    public long? Lag { get; init; }

    /// <summary>Whether <see cref="Lag"/> is null because a leader did not answer.</summary>
    internal bool IsLagUnknown { get; init; }
}
