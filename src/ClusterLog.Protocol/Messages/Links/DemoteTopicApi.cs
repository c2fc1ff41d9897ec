using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Makes a topic read-only, or writable again.</summary>
/// <param name="TopicId">The id that the topic must have; all zeros matches any topic.</param>
/// <param name="Reason">Up to 500 characters, which refused clients see. Empty to undo a demotion.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<DemoteTopicResponse>(244)]
internal sealed partial record DemoteTopicRequest(string Name, Guid TopicId, string Reason, int TimeoutMs);

/// <summary>The change is committed.</summary>
[WireRecord]
internal sealed partial record DemoteTopicResponse;
