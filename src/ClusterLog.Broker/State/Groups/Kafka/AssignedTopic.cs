using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>A member's partitions of one topic.</summary>
internal sealed record AssignedTopic(Guid Id, string Name, int[] Partitions)
{
    /// <summary>Groups partitions by topic, in order.</summary>
    public static AssignedTopic[] Of(IEnumerable<GroupPartition> partitions, MetadataSnapshot metadata) =>
    [
        .. partitions.GroupBy(static partition => partition.Topic, static partition => partition.Number)
            .Select(topic => new AssignedTopic(
                GroupDescription.IdOf(topic.Key, metadata).GetValueOrDefault(), topic.Key.Name, [.. topic.Order()]))
            .OrderBy(static topic => topic.Name, StringComparer.Ordinal),
    ];
}
