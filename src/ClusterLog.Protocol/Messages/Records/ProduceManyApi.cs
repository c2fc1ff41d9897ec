using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Several Produce requests for one topic in one frame. The fields that they share mean the same as in Produce.
/// </summary>
/// <param name="Batches">1 to 128. Batch <c>i</c>, from 0, has the frame's correlation id plus <c>i</c>.</param>
[WireRequest<ProduceResponse>(168, Quota = ApiQuota.Produce)]
internal readonly partial record struct ProduceManyRequest(
    [WireField(Interned = true)] string Topic,
    Guid TopicId,
    [WireField(Max = (long)Acks.All)] Acks Acks,
    int TimeoutMs,
    bool Backlog,
    bool IsTransactional,
    IReadOnlyList<PartitionBatch> Batches)
{
    public const int BatchesMax = 128;
}

/// <summary>One batch of a ProduceMany request.</summary>
[WireRecord]
internal readonly partial record struct PartitionBatch(
    int Partition, [WireField(ZeroCopy = true)] ReadOnlySequence<byte> Batch)
{
    /// <summary>As in Produce.</summary>
    [WireOptional]
    public int PartitionCount { get; init; }
}

/// <summary>A batch of a ProduceMany request that was stored whole, and is not a duplicate.</summary>
/// <param name="BaseOffset">The first record's offset; -1 with acks 0.</param>
[WireRecord]
internal readonly partial record struct StoredBatch(uint CorrelationId, long BaseOffset);
