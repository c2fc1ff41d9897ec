using System.Buffers.Binary;
using System.Collections.Immutable;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>One topic and its partitions.</summary>
/// <param name="Name">A valid topic name.</param>
/// <param name="ReplicaCount">Replicas of each partition.</param>
/// <param name="Partitions">Partition n stands at position n.</param>
/// <param name="CreatedAt">The entry of the metadata log that created it.</param>
/// <param name="CreationId">The creating command's id, by which a repeated command is known; 0 for none.</param>
internal sealed record TopicInfo(
    string Name, int ReplicaCount, ImmutableArray<PartitionInfo> Partitions, LogIndex CreatedAt, long CreationId)
{
    /// <summary>Whether it is one of the <see cref="InternalTopics"/>; every partition says so too.</summary>
    public bool IsInternal => CreationId == InternalTopics.CreationId;

    /// <summary>Its settings; every partition has them too.</summary>
    public TopicConfig Config { get; init; } = TopicConfig.Default;

    /// <summary>Whether the last change of the replica count lowered it. The brokers then do not raise it on their own.</summary>
    public bool WasReplicaCountLowered { get; init; }

    /// <summary>Whether no resize has stranded a key: it held no records at the last one, or has only grown.</summary>
    public bool WasEmptyAtResize { get; init; }

    /// <summary>Its leader epochs for Kafka clients. They are fixed when it is created.</summary>
    public LeaderEpochs Epochs { get; init; }

    /// <summary>The subscriptions to it, by name; every partition has them.</summary>
    public ImmutableArray<SubscriptionInfo> Subscriptions => Partitions is [var first, ..] ? first.Subscriptions : [];

    /// <summary>
    /// The unique id: the random <see cref="CreationId"/> separates clusters and restored histories, and <see cref="CreatedAt"/>
    /// separates the topics of one history. Clients store it, so the derivation must never change.
    /// </summary>
    public Guid Id
    {
        get
        {
            Span<byte> bytes = stackalloc byte[2 * sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(bytes, CreationId);
            BinaryPrimitives.WriteUInt64BigEndian(bytes[sizeof(long)..], CreatedAt.Value);
            return new Guid(bytes, bigEndian: true);
        }
    }

    /// <summary>Whether a request that names this id, or none, applies to this topic.</summary>
    public bool Matches(Guid id) => id == Guid.Empty || id == Id;
}
