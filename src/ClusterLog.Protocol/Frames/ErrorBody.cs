using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Frames;

/// <summary>The body of a response that has an error code.</summary>
/// <param name="Message">A description for people. Do not parse it.</param>
/// <param name="RetryAfterMs">How long to wait before a retry; 0: no hint.</param>
[WireRecord]
internal sealed partial record ErrorBody(string Message, int RetryAfterMs)
{
    /// <summary>With NotLeader: where to send the request instead, if known. Otherwise a placeholder.</summary>
    [WireOptional(IfNull = NullField.OmitRest)]
    public LeaderHint? Leader { get; init; }

    /// <summary>With InvalidBatch only: the first records that fail schema validation, in order.</summary>
    [WireOptional]
    public IReadOnlyList<SchemaViolation> Violations { get; init; } = [];

    /// <summary>With InvalidBatch or RecordTooLarge: the limit that some of the records exceed.</summary>
    [WireOptional]
    public RecordLimits? Limits { get; init; }
}
