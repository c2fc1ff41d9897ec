using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Deletes a topic and its records.</summary>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<DeleteTopicResponse>(3)]
internal sealed partial record DeleteTopicRequest(string Name, int TimeoutMs)
{
    /// <summary>The id that the topic must have; all zeros matches any topic.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }
}

/// <summary>The deletion is committed.</summary>
[WireRecord]
internal sealed partial record DeleteTopicResponse;
