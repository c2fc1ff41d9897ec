using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One partition in a fetch request.</summary>
/// <param name="Offset">The first offset to return. At the high watermark, the fetch waits for new records.</param>
/// <param name="MaxBytes">Bytes of batches. The first batch is returned whole even if it is larger.</param>
[WireRecord]
internal readonly partial record struct FetchPartition(
    [WireField(Interned = true)] string Topic, int Partition, long Offset, int MaxBytes)
{
    /// <summary>The id that the topic must have; all zeros matches any topic.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }

    /// <summary>For a link: see <see cref="SourceFetchPosition"/>.</summary>
    [WireIgnore]
    public long Mark { get; init; }
}
