using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adds partitions without breaking key order. Repeat it to follow the progress.</summary>
/// <param name="Partitions">The current count or a multiple of it (InvalidPartitionCount).</param>
/// <param name="TimeoutMs">How long to wait for the commit and for leaders.</param>
/// <param name="TopicId">The id that the topic must have; all zeros matches any topic.</param>
[WireRequest<GrowTopicResponse>(245)]
internal sealed partial record GrowTopicRequest(string Name, int Partitions, int TimeoutMs, Guid TopicId)
{
    /// <summary>Grow even if an application depends on the count (otherwise InvalidArgument).</summary>
    [WireOptional]
    public bool Force { get; init; }

    /// <summary>A compacted topic's first growth then changes <c>compaction.scope=auto</c> to <c>topic</c>.</summary>
    [WireOptional]
    public bool ChoosesScope { get; init; }
}

/// <summary>The partitions exist. The broker has waited up to a second for them to open.</summary>
/// <param name="Closed">How many do not accept records yet.</param>
[WireRecord]
internal sealed partial record GrowTopicResponse(int Closed)
{
    /// <summary>The topic's <c>compaction.scope</c>, if it is compacted.</summary>
    [WireOptional]
    public string? CompactionScope { get; init; }
}
