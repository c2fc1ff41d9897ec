using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The result of one lookup.</summary>
/// <param name="Error">0, or why the lookup failed.</param>
/// <param name="Offset">-1: no such record.</param>
/// <param name="Timestamp">The timestamp of the record found by time, or -1.</param>
[WireRecord]
internal sealed partial record ListedOffset(string Topic, int Partition, ErrorCode Error, long Offset, long Timestamp)
{
    /// <summary>
    /// The count for <c>countFrom</c>, without transaction markers and aborted records. Brokers up to 0.2.0 omit it.
    /// </summary>
    [WireOptional(IfNull = NullField.OmitRest)]
    public long? Records { get; init; }

    /// <summary>For <c>withSize</c>: the bytes of the leader's log.</summary>
    [WireOptional(IfNull = NullField.OmitRest)]
    public long? LocalBytes { get; init; }

    /// <summary>For <c>withSize</c>: the bytes in the object store.</summary>
    [WireOptional]
    public long? TieredBytes { get; init; }
}
