using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Groups.Growth;

/// <summary>Stores offsets for partitions that have none. Needs <see cref="FeatureLevel.OrderedGrowth"/>.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="At">Now, in Unix milliseconds.</param>
/// <param name="Limits">The limits for storing them.</param>
/// <param name="Starts">The offsets. All are 0, except in commands that release 0.4.0 has written.</param>
[Command(64)]
internal sealed partial record StartOffsetsCommand(
    string Group, long At, GroupLimits Limits, ImmutableArray<CommittedOffset> Starts) : GroupCommand
{
    public GroupResult ApplyTo(GroupTable table)
    {
        if (!table.Groups.TryGetValue(Group, out var group))
        {
            return GroupTable.Unknown(Group);
        }

        var missing = Starts.Where(start =>
            group.FindPartition(start.Topic, start.Partition) is null or { Offset: GroupPartition.NoOffset });
        return table.Store(new(Group, string.Empty, At, Limits, [.. missing]), group, member: null);
    }
}
