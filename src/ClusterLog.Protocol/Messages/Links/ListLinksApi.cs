using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists the names of the links.</summary>
[WireRequest<ListLinksResponse>(209)]
internal sealed partial record ListLinksRequest;

/// <summary>The names, in order.</summary>
[WireRecord]
internal sealed partial record ListLinksResponse(IReadOnlyList<string> Names);
