using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Appends one record batch to one partition, at its leader. Requests can be pipelined.</summary>
/// <param name="Acks">
/// When to respond: 0 in the leader's memory, 1 on its disk, 2
/// <see href="docs/reference/guarantees.md#durability">committed</see>.
/// </param>
/// <param name="TimeoutMs">How long to wait for that; 0 or less: the broker's maximum.</param>
/// <param name="Batch">One <see href="docs/reference/protocol/record-batches.md">record batch</see>.</param>
[WireRequest<ProduceResponse>(5, Quota = ApiQuota.Produce)]
internal readonly partial record struct ProduceRequest(
    [WireField(Interned = true)] string Topic,
    int Partition,
    [WireField(Max = (long)Acks.All)] Acks Acks,
    int TimeoutMs,
    [WireField(ZeroCopy = true)] ReadOnlySequence<byte> Batch)
{
    /// <summary>Report the partition's backlog in the response.</summary>
    [WireOptional]
    public bool Backlog { get; init; }

    /// <summary>The id that the topic must have; all zeros matches any topic.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }

    /// <summary>
    /// The batch belongs to its producer's open <see href="docs/reference/protocol/transactions.md">transaction</see>.
    /// </summary>
    [WireOptional]
    public bool IsTransactional { get; init; }

    /// <summary>
    /// Report the <see href="docs/reference/protocol/record-ids.md">record ids</see> in the response. Needs acks 2.
    /// </summary>
    [WireOptional]
    public bool WantsRecordIds { get; init; }
}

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
