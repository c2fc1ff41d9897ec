using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One lookup in a ListOffsets request.</summary>
/// <param name="Timestamp">
/// -1: the high watermark; -2: the log start; otherwise the first record at or after this time.
/// </param>
[WireRecord]
internal sealed partial record ListOffsetsPartition(string Topic, int Partition, long Timestamp)
{
    /// <summary>The id that the topic must have; all zeros matches any topic.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }

    /// <summary>
    /// Also <see href="docs/glossary.md#what-counts-as-a-record">count the records</see> from this offset to the end,
    /// or from the record found by time if that is later.
    /// </summary>
    [WireOptional(IfNull = NullField.OmitRest)]
    public long? CountFrom { get; init; }

    /// <summary>With <c>countFrom</c>: also report the partition's size.</summary>
    [WireOptional]
    public bool WithSize { get; init; }

    /// <summary>
    /// With <c>countFrom</c> and timestamp -1: skip the leadership check, so that an idle partition stays idle.
    /// </summary>
    [WireOptional]
    public bool AllowsStale { get; init; }

    /// <summary>With <c>countFrom</c> and timestamp -1: do not stop at the first open transaction.</summary>
    [WireOptional]
    public bool IncludesOpen { get; init; }
}
