using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Creates a link. It does not contact the source.</summary>
/// <param name="LinkId">Random and positive; a retry repeats it.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<CreateLinkResponse>(206)]
internal sealed partial record CreateLinkRequest(
    long LinkId, LinkDefinition Definition, LinkSecrets Secrets, int TimeoutMs);

/// <summary>The link is committed.</summary>
[WireRecord]
internal sealed partial record CreateLinkResponse;
