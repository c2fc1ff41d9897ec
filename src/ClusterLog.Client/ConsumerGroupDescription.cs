using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A consumer group, its members, and how far it has come.</summary>
/// <param name="Name">The name.</param>
/// <param name="State">What goes on in it.</param>
/// <param name="Epoch">Grows with each change of members, subscriptions or assignments.</param>
/// <param name="Members">Its members, by id.</param>
/// <param name="Partitions">
/// The partitions that a member has or that the group has committed an offset in, by topic and number.
/// </param>
public sealed record ConsumerGroupDescription(
    string Name,
    GroupState State,
    long Epoch,
    IReadOnlyList<ConsumerGroupMember> Members,
    IReadOnlyList<ConsumerGroupPartition> Partitions)
{
    /// <summary>The unique id of the cluster that the offsets belong to; 0 if unknown.</summary>
    internal long ClusterId { get; init; }

    /// <summary>The existing partitions whose leaders did not answer, so that their lag is unknown.</summary>
    public IReadOnlyList<TopicPartition> Unanswered { get; init; } = [];
}
