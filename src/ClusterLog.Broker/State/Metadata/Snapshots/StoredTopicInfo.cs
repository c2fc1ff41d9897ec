using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A topic in <see cref="StoredMetadata"/>.</summary>
[WireRecord]
internal sealed partial record StoredTopicInfo(
    string Name, int ReplicaCount, LogIndex CreatedAt, long CreationId, IReadOnlyList<StoredPlacement> Partitions)
{
    [WireOptional, WireCodec(typeof(TopicConfigCodec))]
    public TopicConfig Config { get; init; } = TopicConfig.Default;

    [WireOptional]
    public bool WasReplicaCountLowered { get; init; }

    [WireOptional(WithPrevious = true)]
    public bool WasEmptyAtResize { get; init; }

    [WireOptional]
    public int Generation { get; init; }

    public static StoredTopicInfo Of(TopicInfo topic)
    {
        var partitions = ImmutableArray.CreateRange(topic.Partitions, StoredPlacement.Of);
        return new(topic.Name, topic.ReplicaCount, topic.CreatedAt, topic.CreationId, partitions)
        {
            Config = topic.Config,
            WasReplicaCountLowered = topic.WasReplicaCountLowered,
            WasEmptyAtResize = topic.WasEmptyAtResize,
            Generation = topic.Epochs.Generation,
        };
    }

    public TopicInfo ToInfo(LogIndex version)
    {
        var partitions = Partitions.Select((partition, number) => partition.ToInfo(Name, number) with
        {
            Config = Config,
            IsInternal = CreationId == InternalTopics.CreationId,
            SubscriptionsAt = version,
        });
        return new(Name, ReplicaCount, [.. partitions], CreatedAt, CreationId)
        {
            Config = Config,
            WasReplicaCountLowered = WasReplicaCountLowered,
            WasEmptyAtResize = WasEmptyAtResize,
            Epochs = new(Generation),
        };
    }
}
