using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Compaction.Horizons;

/// <summary>
/// How a broker asks another, over the mesh, how far its replicas of some groups are clean. A reader skips fields that it
/// does not know; groups of which the other holds no replica are missing in its answer.
/// <code>
/// request   [4, [group ...]]
/// response  [[[group, brokerId, incarnation, cleanTo, [[descendant, cleanTo] ...]?] ...]]
/// </code>
/// </summary>
internal static class CleanQuestion
{
    public static readonly PeerCall<CleanRequest, CleanResponse> Call = new(4)
    {
        AcceptsRequest = static request => request.Groups.Count <= GroupsMax,
        AcceptsResponse = static response => response.Answers.Count <= GroupsMax,
    };

    /// <summary>The most groups in one request.</summary>
    public const int GroupsMax = 500;
}

[WireRecord]
internal sealed partial record CleanRequest(IReadOnlyList<GroupId> Groups) : IPeerMessage<CleanRequest>;

[WireRecord]
internal sealed partial record CleanResponse(IReadOnlyList<CleanAnswer> Answers) : IPeerMessage<CleanResponse>
{
    public IReadOnlyList<CleanAnswer> ValidAnswers() => [.. Answers.Where(static answer => answer.CleanTo >= 0)];
}
