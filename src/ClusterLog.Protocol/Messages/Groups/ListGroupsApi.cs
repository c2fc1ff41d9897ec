using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists the consumer groups that the broker coordinates.</summary>
[WireRequest<ListGroupsResponse>(25)]
internal sealed partial record ListGroupsRequest
{
    /// <summary>Also fill <c>letterGroups</c>.</summary>
    [WireOptional]
    public bool WantsLetterGroups { get; init; }
}

/// <summary>The groups of the coordinators that the broker leads.</summary>
/// <param name="Coordinators">The number of coordinators; 0 if no group was ever used.</param>
/// <param name="Led">Coordinators that this broker leads.</param>
/// <param name="Groups">By name.</param>
[WireRecord]
internal sealed partial record ListGroupsResponse(
    int Coordinators, IReadOnlyList<int> Led, IReadOnlyList<ListedGroup> Groups)
{
    /// <summary>The groups of all coordinators that have a topic <c>GROUP.dead</c>. They need not exist.</summary>
    [WireOptional]
    public IReadOnlyList<string> LetterGroups { get; init; } = [];
}
