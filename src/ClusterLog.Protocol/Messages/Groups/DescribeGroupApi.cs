using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Returns a group's members and offsets, including all earlier commits.</summary>
/// <param name="TimeoutMs">How long to wait for a majority.</param>
[WireRequest<DescribeGroupResponse>(24)]
internal sealed partial record DescribeGroupRequest(string Group, int TimeoutMs);

/// <summary>A group's state, members and offsets.</summary>
/// <param name="Epoch">Increases when members, subscriptions or assignments change.</param>
/// <param name="Members">By id.</param>
/// <param name="Offsets">By topic and partition.</param>
[WireRecord]
internal sealed partial record DescribeGroupResponse(
    [WireField(As = typeof(byte))] GroupState State,
    long Epoch,
    IReadOnlyList<GroupMember> Members,
    IReadOnlyList<GroupOffset> Offsets)
{
    /// <summary>Whether it is paused. The state is Rebalancing until its members have released everything.</summary>
    [WireOptional]
    public bool IsPaused { get; init; }

    /// <summary>The partitions of grown topics that are not assigned yet; nil for none.</summary>
    [WireOptional]
    public IReadOnlyList<GroupWait>? Waits { get; init; }
}

/// <summary>A partition that waits until the group has processed the earlier records of its keys.</summary>
/// <param name="Parent">The partition that has those records.</param>
/// <param name="Offset">They lie below this offset; -1 while the topic is still growing.</param>
[WireRecord]
internal sealed partial record GroupWait(string Topic, int Partition, int Parent, long Offset);
