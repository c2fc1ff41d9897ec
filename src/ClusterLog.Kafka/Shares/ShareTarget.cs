using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Shares;

/// <summary>A partition that this broker leads, and a share group's subscription to it.</summary>
internal readonly record struct ShareTarget(SharePartition Key, PartitionInfo Partition, SubscriptionInfo Subscription)
{
    /// <summary>
    /// Looks a partition up. A receive fails as a whole, so this is how each partition gets its own error.
    /// </summary>
    public static Outcome<ShareTarget> Find(KafkaCall call, string group, SharePartition key)
    {
        var services = call.Services;
        if (!services.Metadata.HasCaughtUp)
        {
            return new(KafkaError.NotLeaderOrFollower, "This broker is still loading the topics.", default);
        }

        if (ClusterLookup.TopicNameOf(services, key.TopicId) is not { } topic)
        {
            return new(KafkaError.UnknownTopicId, "The topic id is unknown.", default);
        }

        if (call.Access.Refuse(AclResourceType.Topic, topic, AclOperation.Read) is { } denial)
        {
            // Not its message: the client has sent only the topic's id.
            return new(ErrorOf(denial.Code), "Share consumers need Read on the topic.", default);
        }

        if (services.Metadata.Snapshot.FindPartition(topic, key.Index, key.TopicId) is not { } partition)
        {
            return new(KafkaError.UnknownTopicOrPartition, $"{topic}/{key.Index} does not exist.", default);
        }

        if (!IsLedHere(services, partition))
        {
            return new(KafkaError.NotLeaderOrFollower, $"This broker does not lead {partition}.", default);
        }

        return partition.FindShared(group) is { } subscription
            ? new(KafkaError.None, null, new(key, partition, subscription))
            : new(KafkaError.UnknownTopicOrPartition, $"The share group has no subscription to {topic}.", default);
    }

    public static PartitionInfo? FindPartition(ClientServices services, SharePartition key) =>
        ClusterLookup.TopicNameOf(services, key.TopicId) is { } topic
            ? services.Metadata.Snapshot.FindPartition(topic, key.Index, key.TopicId)
            : null;

    public static bool IsLedHere(ClientServices services, PartitionInfo partition) =>
        services.Leaders.LeaderOf(partition.Group).Leader.Value == services.Options.BrokerId;

    /// <summary>Share consumers treat any other partition error as a bug, and throw it at the application.</summary>
    public static KafkaError ErrorOf(ErrorCode code) => KafkaErrors.OfPartition(code) switch
    {
        _ when code == ErrorCode.UnknownSubscription => KafkaError.UnknownTopicOrPartition,
        KafkaError.RequestTimedOut => KafkaError.NotLeaderOrFollower,
        var known and (KafkaError.NotLeaderOrFollower or KafkaError.UnknownTopicOrPartition or KafkaError.UnknownTopicId
            or KafkaError.TopicAuthorizationFailed or KafkaError.KafkaStorageError or KafkaError.CorruptMessage) =>
            known,
        _ => KafkaError.UnknownServerError,
    };
}
