using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Collects the state of a link from the brokers. It does not contact the source.</summary>
/// <param name="VersionMin">The metadata version that the broker must have reached; 0 for any.</param>
[WireRequest<DescribeLinkResponse>(210)]
internal sealed partial record DescribeLinkRequest(string Name, long VersionMin);

/// <summary>The link and all of its topics.</summary>
[WireRecord]
internal sealed partial record DescribeLinkResponse(LinkDescription Link);
