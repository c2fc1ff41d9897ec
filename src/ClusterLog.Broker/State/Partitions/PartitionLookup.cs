using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Says in words why a partition was not found.</summary>
internal static class PartitionLookup
{
    /// <summary>While this broker has not caught up with the metadata it cannot say that something does not exist.</summary>
    public static (ErrorCode Code, string Message) UnknownPartition(
        this IMetadataGroup metadata, string topic, int partition, Guid topicId = default) =>
        !metadata.HasCaughtUp
            ? (ErrorCode.MetadataNotAvailable, "This broker has just started and is still loading the topics.")
            : metadata.Snapshot.Topics.TryGetValue(topic, out var info) && info.Partitions[0].IsCoordinator
            ? (ErrorCode.InvalidTopicName, $"Topic \"{topic}\" is internal: clients cannot read or write its records.")
            : info is { Config.IsRestoring: true } && info.Matches(topicId)
            ? (ErrorCode.TopicRestoring, $"Topic \"{topic}\" is being restored from a backup. If that was interrupted, run the restore again.")
        : info?.Matches(topicId) == false
                ? (
                    ErrorCode.TopicIdMismatch,
                    $"Topic \"{topic}\" has id {info.Id} on this broker, but the request has id {topicId}.")
            : info is not null
            ? (ErrorCode.UnknownPartition, PartitionText.NotFound(topic, partition, info.Partitions.Length))
            : (ErrorCode.UnknownTopic, $"Topic \"{PrintableText.Shorten(topic)}\" does not exist.");
}
