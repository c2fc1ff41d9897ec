using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Sets offsets of one consumer group, which must have no members.</summary>
[WireRequest<ImportOffsetsResponse>(62)]
internal sealed partial record ImportOffsetsRequest(IReadOnlyList<ExportedOffset> Offsets);

/// <summary>The offsets are committed.</summary>
[WireRecord]
internal sealed partial record ImportOffsetsResponse;
