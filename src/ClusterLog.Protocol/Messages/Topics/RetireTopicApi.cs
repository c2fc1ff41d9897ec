using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Deletes a topic, but keeps its subscriptions and their records. Needs feature level 30.</summary>
/// <param name="TopicId">The id that the topic must have; all zeros matches any topic.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<RetireTopicResponse>(242)]
internal sealed partial record RetireTopicRequest(string Name, Guid TopicId, int TimeoutMs);

/// <summary>The deletion is committed.</summary>
[WireRecord]
internal sealed partial record RetireTopicResponse;
