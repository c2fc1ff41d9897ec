using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Deletes a partition's records before an offset, at its leader.</summary>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
/// <param name="Offset">
/// The first to keep. Negative: InvalidArgument. Above the high watermark: OffsetOutOfRange.
/// </param>
[WireRequest<TrimPartitionResponse>(36)]
internal sealed partial record TrimPartitionRequest(string Topic, int Partition, int TimeoutMs, long Offset)
{
    /// <summary>The id that the topic must have; all zeros matches any topic.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }

    /// <summary>Trim when this transaction commits. Send it only from feature level 32 on.</summary>
    [WireOptional(IfNull = NullField.WriteNil)]
    public TransactionRef? Transaction { get; init; }
}

/// <summary>The trim is committed.</summary>
/// <param name="LogStart">The first readable offset now.</param>
[WireRecord]
internal sealed partial record TrimPartitionResponse(long LogStart);
