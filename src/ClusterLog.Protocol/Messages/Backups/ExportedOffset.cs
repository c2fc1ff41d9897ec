using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A consumer group's committed offset.</summary>
/// <param name="TopicCreatedAt">As in ExportedTopic.</param>
[WireRecord]
internal sealed partial record ExportedOffset(
    string Group, string Topic, long TopicCreatedAt, int Partition, long Offset, string Metadata)
{
    /// <summary>Whether the group is paused.</summary>
    [WireOptional]
    public bool IsPaused { get; init; }
}
