using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Creates a topic. After RequestTimedOut, the topic may exist.</summary>
/// <param name="Name">1 to 249 of <c>A-Z a-z 0-9 . _ -</c>, except <c>.</c> and <c>..</c>.</param>
/// <param name="Partitions">0: the broker's default.</param>
/// <param name="Replicas">0: the broker's default (3, or the broker count if lower).</param>
/// <param name="TimeoutMs">How long to wait for leaders.</param>
[WireRequest<CreateTopicResponse>(2)]
internal sealed partial record CreateTopicRequest(string Name, int Partitions, int Replicas, int TimeoutMs)
{
    /// <summary>Topic settings. The others get their defaults.</summary>
    [WireOptional]
    public IReadOnlyList<KeyValuePair<string, string>> Config { get; init; } = [];
}

/// <summary>The topic exists, and the answering broker knows a leader for each partition.</summary>
/// <param name="Partitions">The number created.</param>
/// <param name="Replicas">Replicas per partition.</param>
[WireRecord]
internal sealed partial record CreateTopicResponse(int Partitions, int Replicas);
