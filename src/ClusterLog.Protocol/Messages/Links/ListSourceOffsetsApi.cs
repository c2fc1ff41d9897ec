using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads the committed offsets of a coordinator's groups from its confirmed leader.</summary>
/// <param name="Topics">Topic patterns, as in DescribeSource.</param>
/// <param name="After">Only groups whose names sort after it; empty for the first page.</param>
[WireRequest<ListSourceOffsetsResponse>(216)]
internal sealed partial record ListSourceOffsetsRequest(int Coordinator, IReadOnlyList<string> Topics, string After);

/// <summary>One page of offsets. It holds whole groups.</summary>
/// <param name="Offsets">By group. Only of groups and topics that the caller may describe.</param>
[WireRecord]
internal sealed partial record ListSourceOffsetsResponse(IReadOnlyList<ExportedOffset> Offsets, bool HasMore);
