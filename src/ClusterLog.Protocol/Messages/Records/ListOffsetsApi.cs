using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Finds offsets by time, or the ends of partitions, at their leader.</summary>
/// <param name="Partitions">Each with the time or the end to look up.</param>
[WireRequest<ListOffsetsResponse>(7)]
internal sealed partial record ListOffsetsRequest(IReadOnlyList<ListOffsetsPartition> Partitions);

/// <summary>The offsets that were found.</summary>
/// <param name="Partitions">In request order.</param>
[WireRecord]
internal sealed partial record ListOffsetsResponse(IReadOnlyList<ListedOffset> Partitions);
