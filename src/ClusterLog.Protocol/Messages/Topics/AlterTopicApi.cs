using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Changes settings of a topic.</summary>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
/// <param name="Config">Settings to change.</param>
[WireRequest<AlterTopicResponse>(11)]
internal sealed partial record AlterTopicRequest(
    string Name, int TimeoutMs, IReadOnlyList<KeyValuePair<string, string>> Config)
{
    /// <summary>The id that the topic must have; all zeros matches any topic.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }
}

/// <summary>The change is committed, and the answering broker knows it.</summary>
/// <param name="Config">All settings after the change.</param>
[WireRecord]
internal sealed partial record AlterTopicResponse(IReadOnlyList<KeyValuePair<string, string>> Config);
