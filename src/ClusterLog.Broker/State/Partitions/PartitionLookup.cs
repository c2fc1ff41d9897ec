using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Says in words why a partition was not found.</summary>
internal static class PartitionLookup
{
    /// <summary>While this broker has not caught up with the metadata it cannot say that something does not exist.</summary>
    public static (ErrorCode Code, string Message) UnknownPartition(
        this IMetadataGroup metadata, string topic, int partition, Guid topicId = default) =>
        !metadata.HasCaughtUp
            ? (ErrorCode.MetadataNotAvailable, "This broker has just started and does not know the topics yet.")
            : metadata.Snapshot.Topics.TryGetValue(topic, out var info) && info.Partitions[0].IsCoordinator
            ? (ErrorCode.InvalidTopicName, $"Topic \"{topic}\" is the brokers' own: it has no records for clients.")
            : info is { Config.IsRestoring: true } && info.Matches(topicId)
            ? (ErrorCode.TopicRestoring, $"Topic \"{topic}\" is being restored from a backup. If that was interrupted, run the restore again.")
        : info?.Matches(topicId) == false
                ? (ErrorCode.TopicIdMismatch, $"Topic \"{topic}\" has id {info.Id} on this broker; asked for {topicId}.")
            : info is not null
            ? (ErrorCode.UnknownPartition, $"Topic \"{topic}\" has partitions 0 to {info.Partitions.Length - 1}; asked for {partition}.")
            : (ErrorCode.UnknownTopic, $"There is no topic \"{topic}\".");
}
