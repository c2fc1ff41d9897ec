using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.State.Groups.Growth;

/// <summary>Tells native members the parents of their partitions, so that they can keep the order. Pure.</summary>
internal static class AwaitedParents
{
    public static bool AreHonoredBy(ConsumerGroup group) =>
        group.Members.Values.All(static member => member.Info.KeepsOrder);

    /// <param name="metadata">At least as new as the group's plan.</param>
    public static MemberAssignment AddTo(MemberAssignment assignment, ConsumerGroup group, MetadataSnapshot metadata)
    {
        if (assignment.Assignment.All(grant => SplitsOf(grant) is null) || !AreHonoredBy(group))
        {
            return assignment;
        }

        return assignment with { Assignment = [.. assignment.Assignment.Select(WithParents)] };

        TopicSplits? SplitsOf(AssignedPartition grant) => metadata.Topics.GetValueOrDefault(grant.Topic)?.Config.Splits;

        AssignedPartition WithParents(AssignedPartition grant)
        {
            var offsets = group.Topics.GetValueOrDefault(grant.Topic);
            var parents =
                from split in SplitsOf(grant)?.AncestorsOf(grant.Partition) ?? []
                where split.Offset != 0
                let committed = offsets?.Find(split.Parent)?.Offset
                select new AwaitedParent(split.Parent, split.Offset, !split.IsPending && committed >= split.Offset);
            return grant with { Parents = [.. parents] };
        }
    }
}
