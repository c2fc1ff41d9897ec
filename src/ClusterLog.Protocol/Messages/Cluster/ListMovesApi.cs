using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists the reassignments, with the progress of those that the broker leads.</summary>
[WireRequest<ListMovesResponse>(16)]
internal sealed partial record ListMovesRequest;

/// <summary>The partitions that are moving.</summary>
/// <param name="Moves">Running and queued moves, by topic and partition.</param>
[WireRecord]
internal sealed partial record ListMovesResponse(IReadOnlyList<MovingPartition> Moves);
