using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Links.Local;

/// <summary>What <see cref="LocalLeaders"/> asks of a leader.</summary>
internal enum LeaderAction : byte
{
    RequireUnused,
    Claim,
    ListGroups,
    ListTransactionalIds,
    ListOffsets,
    ForgetGroups,
}

/// <summary>A request to the leader of one Raft group of this cluster.</summary>
/// <param name="LinkId">0 for a link that is only planned, and where the action needs none.</param>
[WireRecord]
internal sealed partial record LeaderRequest(
    GroupId Group, [WireField(Defined = true)] LeaderAction Action, long LinkId) : IPeerMessage<LeaderRequest>
{
    /// <summary>Only for <see cref="LeaderAction.ForgetGroups"/>.</summary>
    [WireOptional]
    public IReadOnlyList<string> Groups { get; init; } = [];
}

[WireRecord]
internal sealed partial record LeaderResponse(ErrorCode Error, string Message, IReadOnlyList<LocalName> Names)
    : IPeerMessage<LeaderResponse>
{
    /// <summary>Only for <see cref="LeaderAction.ListOffsets"/>.</summary>
    [WireOptional]
    public IReadOnlyList<ExportedOffset> Offsets { get; init; } = [];
}

/// <summary>A group or a transactional id in this cluster.</summary>
/// <param name="IsCopied">Whether it has offsets that the link stored.</param>
/// <param name="IsActive">
/// For a group, whether it consumes a topic outside the link. For an id, whether its last transaction committed.
/// </param>
[WireRecord]
internal readonly partial record struct LocalName(string Name, bool IsCopied, bool IsActive);
