using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Bounds that are part of the replicated state machine: the same in every broker, so that every replica refuses the
/// same commands. An operator's lower limits are checked before a command is proposed (<see cref="MetadataOptions"/>).
/// </summary>
internal static class MetadataLimits
{
    /// <summary>The most partitions of one topic.</summary>
    public const int PartitionsPerTopicMax = 10_000;

    /// <summary>The most replicas of one partition.</summary>
    public const int ReplicasMax = 7;

    /// <summary>
    /// The most subscriptions to one topic, with those to patterns of its name. Each needs room for one record with a worker, and
    /// <see cref="LimitOptions.QueueRecordsMax"/> may be as low as this.
    /// </summary>
    public const int SubscriptionsPerTopicMax = 1_000;

    /// <summary>The same below <see cref="FeatureLevel.WideQueues"/>. Never change it: logs hold commands that it has refused.</summary>
    public const int EarlySubscriptionsPerTopicMax = 32;

    /// <summary>More groups than a cluster will ever have had: a thousand new ones a second for two years.</summary>
    public const long GroupsMax = 1L << 36;

    /// <summary>The most producer ids that one command sets aside.</summary>
    public const int ProducerIdBlockMax = 1_000_000;

    /// <summary>The most characters of a broker's host, address or version.</summary>
    public const int BrokerTextLengthMax = 512;

    /// <summary>The most subscriptions to one topic at a feature level.</summary>
    public static int SubscriptionsPerTopicAt(int level) =>
        level >= FeatureLevel.WideQueues ? SubscriptionsPerTopicMax : EarlySubscriptionsPerTopicMax;
}
