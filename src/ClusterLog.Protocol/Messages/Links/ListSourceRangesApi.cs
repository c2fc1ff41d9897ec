using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads the offsets of partitions from their confirmed leader.</summary>
[WireRequest<ListSourceRangesResponse>(217)]
internal sealed partial record ListSourceRangesRequest(IReadOnlyList<SourceRangeQuery> Partitions);

/// <summary>One partition to look up.</summary>
/// <param name="TopicId">The id that the topic must have; all zeros matches any topic.</param>
[WireRecord]
internal readonly partial record struct SourceRangeQuery(
    [WireField(Interned = true)] string Topic, int Partition, Guid TopicId);

/// <summary>The partitions' offsets.</summary>
/// <param name="Partitions">In request order.</param>
[WireRecord]
internal sealed partial record ListSourceRangesResponse(IReadOnlyList<SourceRangeResult> Partitions);

/// <summary>The offsets of a partition, or why they are unknown.</summary>
/// <param name="Start">The first offset that workers can read.</param>
/// <param name="Stable">The last stable offset.</param>
/// <param name="End">The high watermark.</param>
[WireRecord]
internal readonly partial record struct SourceRangeResult(ErrorCode Error, long Start, long Stable, long End);
