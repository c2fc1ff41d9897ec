using ClusterLog.Broker.State.Keys;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Compaction;

[WireRecord]
internal sealed partial record KeyPageRequest(GroupId Group, [WireField(Min = 0)] long From)
    : IPeerMessage<KeyPageRequest>
{
    /// <summary>Whether to list keys beyond the compacted part too.</summary>
    [WireOptional]
    public bool IncludesDirty { get; init; }
}

/// <summary>Keys from a partition's log.</summary>
/// <param name="Next">The page has all keys from the requested offset to this one.</param>
[WireRecord]
internal sealed partial record KeyPage(IReadOnlyList<LoggedKey> Keys, long Next) : IPeerMessage<KeyPage>;

[WireRecord]
internal readonly partial record struct LoggedKey([WireField(Inline = true)] KeyDigest Key, long Offset)
{
    [WireOptional]
    public bool IsTombstone { get; init; }
}
