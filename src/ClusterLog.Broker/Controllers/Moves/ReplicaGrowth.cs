using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>
/// Topics that are created automatically get as many replicas as the cluster allows at that time. This finds those that a larger
/// cluster can give more: internal topics, dead-letter topics and the clients' reply topic. Pure.
/// </summary>
internal static class ReplicaGrowth
{
    private const string ReplyTopic = ReplyNames.SharedTopic;

    /// <summary>The topics with a partition that has fewer established replicas than it should, by name, each with that number.</summary>
    public static IEnumerable<(TopicInfo Topic, int Replicas)> FindLacking(MetadataSnapshot snapshot, int replicasDefault)
    {
        // Below this level the metadata cannot record that an operator wants fewer replicas.
        if (snapshot.FeatureLevel < FeatureLevel.Safeguards)
        {
            return [];
        }

        BrokerInfo[] active = [.. snapshot.Brokers.Values.Where(static broker => broker.State == BrokerState.Active)];
        var wanted = Math.Min(active.Length, Math.Min(replicasDefault, InternalTopics.ReplicasMax));
        return snapshot.Subscriptions.Values.Select(static subscription => subscription.Settings.DeadLetterTopic)
            .Concat([InternalTopics.Groups, InternalTopics.Transactions, InternalTopics.Audit, ReplyTopic]).Distinct().Order(StringComparer.Ordinal)
            .Select(name => snapshot.Topics.GetValueOrDefault(name)).OfType<TopicInfo>()
            .Where(topic => !topic.WasReplicaCountLowered
                && (topic.IsInternal || topic.ReplicaCount >= active.Count(broker => WasThereFor(topic, broker, snapshot)))
                && topic.Partitions.Any(partition => partition.OwnReplicaCount == 0
                    && (partition.IsMoving ? partition.MovesFrom.Length : partition.Replicas.Length) < wanted))
            .Select(topic => (topic, wanted));
    }

    // A topic with fewer replicas than there were brokers at its creation has that number by a user's choice.
    private static bool WasThereFor(TopicInfo topic, BrokerInfo broker, MetadataSnapshot snapshot) =>
        snapshot.Founders.Contains(broker.BrokerId) || snapshot.MetadataReplicaOn(broker.BrokerId).Incarnation < topic.CreatedAt.Value;
}
