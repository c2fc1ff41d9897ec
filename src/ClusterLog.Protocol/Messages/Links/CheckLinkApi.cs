using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads a source and reports what would not carry over. The response can take two minutes.</summary>
/// <param name="Name">An existing link; ignored if there is a definition.</param>
/// <param name="Definition">A planned link, or nil.</param>
/// <param name="Secrets">Those of the planned link.</param>
[WireRequest<CheckLinkResponse>(211)]
internal sealed partial record CheckLinkRequest(string Name, LinkDefinition? Definition, LinkSecrets Secrets);

/// <summary>The findings, the most severe first.</summary>
[WireRecord]
internal sealed partial record CheckLinkResponse(IReadOnlyList<LinkFinding> Findings);
