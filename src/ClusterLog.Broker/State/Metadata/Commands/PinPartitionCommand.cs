using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Assigns a partition manually. Unlike <see cref="AssignReplicasCommand"/>, it may change the partition's replica
/// count, and leader balancing then keeps the first broker as the leader. Idempotent.
/// </summary>
/// <param name="Group">The partition's group.</param>
/// <param name="Brokers">The preferred leader first. Empty keeps the replicas, and only pins the leader.</param>
/// <param name="AskedAt">When it was requested, in Unix milliseconds.</param>
[Command(144, Level = FeatureLevel.KafkaTools, Feature = ManualAssignment.Feature)]
internal sealed partial record PinPartitionCommand(GroupId Group, ImmutableArray<int> Brokers, long AskedAt)
    : MetadataCommand
{
    public Applied ApplyTo(MetadataSnapshot before)
    {
        if (!before.ByGroup.ContainsKey(Group))
        {
            return Applied.Refuse(before, ErrorCode.UnknownTopic, "The partition no longer exists.");
        }

        var moved = Brokers.IsEmpty
            ? Applied.Done(before)
            : AssignmentRules.Assign(before, new(Group, Brokers) { AskedAt = AskedAt });
        if (!moved.Result.IsOk)
        {
            return moved;
        }

        var after = moved.Snapshot;
        after = AssignmentRules.WithPartition(after, after.ByGroup[Group] with { IsPinned = true });
        return Applied.Done(Brokers.IsEmpty ? after : ManualAssignment.AdoptReplicaCount(after, Group));
    }
}
