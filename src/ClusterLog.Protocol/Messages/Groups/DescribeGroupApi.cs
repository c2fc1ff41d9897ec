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
}
