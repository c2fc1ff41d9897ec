using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Hosting.Recovery;

/// <summary>Builds the metadata that a recovered cluster starts with.</summary>
internal static class RecoveredMetadata
{
    // Skip the ids that lost entries may have issued.
    private const ulong GroupIdGap = 1 << 20;
    private const long ProducerIdGap = 64 * MetadataLimits.GroupsMax;

    /// <summary>Limits a reader's offset to the partition's recovered end.</summary>
    public delegate long Rewind(string reader, string topic, int partition, long offset);

    public static MetadataSnapshot Build(
        MetadataSnapshot before, ImmutableSortedSet<int> survivors, long clusterId, LogIndex version, IEnumerable<PartitionInfo> partitions, Rewind rewind)
    {
        var lost = before.Brokers.RemoveRange(survivors);

        // Lost brokers are unregistered, so that nothing is placed on them. Founders stay members, because they return without joining.
        var brokers = before.Brokers.RemoveRange(lost.Keys);
        var members = survivors.Union(before.Founders.Except(before.Removed.Keys));
        var after = partitions.Aggregate(before, AssignmentRules.WithPartition) with
        {
            Version = version,
            ClusterId = clusterId,
            Recoveries = before.Recoveries.Add(
                new(before.ClusterId, survivors, [.. lost.Values.Select(static one => new LostBroker(one.BrokerId, one.DirectoryId, one.PeerAddress))])),
            Brokers = brokers,
            MetadataReplicas = members.ToImmutableSortedDictionary(
                static broker => broker, broker => new MetadataReplica((uint)version.Value, brokers.GetValueOrDefault(broker)?.DirectoryId ?? 0)),
            Schemas = before.FeatureLevel < FeatureLevel.Schemas
                ? before.Schemas
                : before.Schemas with { NextId = before.Schemas.NextId + SchemaStoreLimits.IdGap },
            NextGroupId = new(before.NextGroupId.Value + GroupIdGap),
            FeatureLevel = Math.Max(before.FeatureLevel, FeatureLevel.ObjectStorage),
            FeatureLevelSince = before.FeatureLevel < FeatureLevel.ObjectStorage ? version : before.FeatureLevelSince,
        };
        return WithSubscriptions(LineageRules.Recover(after), rewind);
    }

    // A queue that lost entries repeats dead-letter numbers. Under the old producer ids, those letters would be dropped as duplicates.
    private static MetadataSnapshot WithSubscriptions(MetadataSnapshot metadata, Rewind rewind)
    {
        var (subscriptions, nextProducerId) = (metadata.Subscriptions, metadata.NextProducerId + ProducerIdGap);
        foreach (var (name, subscription) in metadata.Subscriptions)
        {
            var recovered = subscription with
            {
                ProducerIds = nextProducerId,

                // Offsets and log indexes are reused, so an old token or receipt handle could settle another record.
                TokenEpoch = metadata.FeatureLevel >= FeatureLevel.Resilience ? subscription.TokenEpoch + 1 : 0,
                Starts = Limit(name, subscription.Topic, subscription.Starts),
                TopicStarts = subscription.TopicStarts.SetItems(subscription.TopicStarts.Where(topic => metadata.Topics.ContainsKey(topic.Key))
                    .Select(topic => KeyValuePair.Create(topic.Key, Limit(name, topic.Key, topic.Value)))),
            };
            subscriptions = subscriptions.SetItem(name, recovered);
            nextProducerId += subscription.ProducerIdCount;
        }

        return metadata.With(subscriptions) with { NextProducerId = nextProducerId };

        ImmutableArray<long> Limit(string name, string topic, ImmutableArray<long> starts) =>
            [.. starts.Select((start, partition) => rewind($"subscription {name}", topic, partition, start))];
    }
}
