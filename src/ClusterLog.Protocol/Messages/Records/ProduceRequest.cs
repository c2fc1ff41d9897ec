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

    /// <summary>
    /// The <see href="docs/reference/protocol/produce.md#growth">partition count</see> by which the records were
    /// placed; 0 if their partition does not depend on it.
    /// </summary>
    [WireOptional]
    public int PartitionCount { get; init; }
}
