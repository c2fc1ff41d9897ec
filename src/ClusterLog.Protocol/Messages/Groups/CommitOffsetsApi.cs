using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Commits offsets of a consumer group.</summary>
/// <param name="Group">Created if missing.</param>
/// <param name="MemberId">Empty from outside the group, which must then have no members (GroupNotEmpty).</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
/// <param name="Offsets">One per partition.</param>
[WireRequest<CommitOffsetsResponse>(23, Quota = ApiQuota.Essential)]
internal sealed partial record CommitOffsetsRequest(
    string Group, string MemberId, int TimeoutMs, IReadOnlyList<OffsetToCommit> Offsets)
{
    /// <summary>Only in a <see href="docs/reference/protocol/transactions.md">transaction</see>.</summary>
    [WireOptional(IfNull = NullField.WriteNil)]
    public TransactionRef? Transaction { get; init; }
}

/// <summary>The result for each partition.</summary>
/// <param name="Partitions">In request order.</param>
[WireRecord]
internal sealed partial record CommitOffsetsResponse(IReadOnlyList<OffsetOutcome> Partitions);
