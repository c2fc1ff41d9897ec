using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists the consumer groups that the broker coordinates.</summary>
[WireRequest<ListGroupsResponse>(25)]
internal sealed partial record ListGroupsRequest;

/// <summary>The groups of the coordinators that the broker leads.</summary>
/// <param name="Coordinators">The number of coordinators; 0 if no group was ever used.</param>
/// <param name="Led">Coordinators that this broker leads.</param>
/// <param name="Groups">By name.</param>
[WireRecord]
internal sealed partial record ListGroupsResponse(
    int Coordinators, IReadOnlyList<int> Led, IReadOnlyList<ListedGroup> Groups);
