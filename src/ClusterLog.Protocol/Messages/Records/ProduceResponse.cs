using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The batch is stored, by this request or an earlier one.</summary>
/// <param name="BaseOffset">The first record's offset; -1 with acks 0 or for an old duplicate.</param>
/// <param name="Duplicate">The batch was already stored; <c>baseOffset</c> is that of the original.</param>
[WireRecord]
internal readonly partial record struct ProduceResponse(long BaseOffset, bool Duplicate)
{
    /// <summary>Absent or nil if it was not requested, or the topic has no subscription.</summary>
    [WireOptional(IfNull = NullField.WriteNil)]
    public ReportedBacklog? Backlog { get; init; }

    /// <summary>
    /// One per record, only if some <see href="docs/reference/protocol/produce.md#message-ids">message ids</see> were
    /// duplicates. A duplicate was not stored, and has -1 minus the original's offset.
    /// </summary>
    [WireOptional]
    public IReadOnlyList<long> Offsets { get; init; } = [];

    /// <summary>Only for ProduceMany: further batches, of any such request, that this frame answers.</summary>
    [WireOptional]
    public IReadOnlyList<StoredBatch> Others { get; init; } = [];

    /// <summary>
    /// If requested, the times of the record ids: one per element of <c>offsets</c>, or else one for the whole batch.
    /// 0 where it is no longer known.
    /// </summary>
    [WireOptional]
    public IReadOnlyList<long> IdTimes { get; init; } = [];

    /// <summary>
    /// The partition of each element of <c>offsets</c>, only if some originals were stored before the topic grew.
    /// </summary>
    [WireOptional]
    public IReadOnlyList<int> Partitions { get; init; } = [];
}
