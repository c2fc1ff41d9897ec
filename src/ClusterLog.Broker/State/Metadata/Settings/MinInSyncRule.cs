using System.Globalization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// A commit must wait for as many copies as Kafka would under the topic's <c>min.insync.replicas</c>. Checked when the
/// setting or a replica count changes. Pure.
/// </summary>
internal static class MinInSyncRule
{
    /// <summary>Why this many replicas cannot meet the setting; null if they can.</summary>
    /// <remarks>Like Kafka, this caps the value at the replica count.</remarks>
    public static string? Refuse(TopicConfig config, int replicas) =>
        config.KafkaValues.Find(KafkaTopicSettings.MinInSyncReplicas) is { } text
        && KafkaTopicSettings.Majority(replicas) is var majority
        && Math.Min(int.Parse(text, CultureInfo.InvariantCulture), replicas) > majority
            ? $"min.insync.replicas={text} is not supported, because writes commit on a majority, which is "
                + $"{majority} of {replicas} replicas; lower it, or use more replicas"
            : null;

    /// <summary>Why a topic cannot get this replica count; null if it can.</summary>
    public static string? RefuseCount(TopicInfo topic, int replicas) => Refuse(topic.Config, replicas) is { } reason
        ? $"Topic '{topic.Name}' cannot have {replicas} replicas: {reason}."
        : null;
}
