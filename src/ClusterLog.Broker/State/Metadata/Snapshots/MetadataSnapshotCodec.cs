using System.Collections.Immutable;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The metadata in checkpoints and snapshots: a <see cref="StateEnvelope"/> around one MessagePack array. Brokers are in
/// the order of their ids, topics in that of their names, so that equal states have equal bytes. Fields are appended at
/// the end; a reader skips those that it does not know. The envelope's version is the cluster's feature level: a program
/// that does not speak that does not read the rest, and at the first level nothing is written that its programs do not know.
/// <code>
/// [version, nextGroupId, nextProducerId,
///  [[brokerId, clientHost, clientPort, peerAddress, httpAddress, version, directoryId, directorySince, state?, rack?] ...],
///  [[name, replicaCount, createdAt, creationId, [partition ...], config?, wasReplicaCountLowered?, wasEmptyAtResize?] ...],
///  [[brokerId, incarnation, directoryId] ...]?,   the metadata group's own replicas that are no founding ones
///  isRebalancing?,                                absent where it is false and nothing follows; the replicas come first
///  cluster?,                                      in MetadataSnapshotCodec.Members.cs; absent in a cluster without an id
///  featureLevelSince?,                            absent at the first level
///  [subscription ...]?,                           <see cref="SubscriptionCodec"/>; by name; absent where there is none
///  security?,                                     <see cref="SecurityCodec"/>; absent until it first changes
///  catalog?,                                      <see cref="CatalogCodec"/>; absent while it is unused
///  schemas?,                                      <see cref="SchemaStoreCodec"/>; absent while it is unused
///  [link ...]?]                                   <see cref="LinkCodec"/>; absent where there is none
///  config: <see cref="TopicConfigCodec"/>; absent where it is the default; partition: <see cref="PartitionInfoCodec"/>
/// </code>
/// </summary>
internal static partial class MetadataSnapshotCodec
{
    /// <summary>The envelope's version at the first feature level.</summary>
    public const byte Version = FeatureLevel.First;

    private const int FieldCount = 5;
    private const int FieldCountWithReplicas = 6;
    private const int FieldCountWithRebalancing = 7;
    private const int FieldCountWithCluster = 8;
    private const int FieldCountWithLevel = 9;
    private const int FieldCountWithSubscriptions = 10;
    private const int FieldCountWithSecurity = 11;
    private const int FieldCountWithCatalog = 12;
    private const int FieldCountWithSchemas = 13;
    private const int FieldCountWithLinks = 14;
    private const int TopicFieldCount = 5;

    public static ReadOnlyMemory<byte> Encode(MetadataSnapshot snapshot)
    {
        var output = new StateWriter();
        var writer = new WireWriter(output);
        var fields = FieldCountOf(snapshot);
        writer.WriteArrayHeader(fields);
        writer.Write(snapshot.Version.Value);
        writer.Write(snapshot.NextGroupId.Value);
        writer.Write(snapshot.NextProducerId);
        writer.WriteArrayHeader(snapshot.Brokers.Count);
        foreach (var broker in snapshot.Brokers.Values)
        {
            BrokerInfoCodec.WriteBroker(ref writer, broker);
        }

        writer.WriteArrayHeader(snapshot.Topics.Count);
        foreach (var topic in snapshot.Topics.Values.OrderBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            WriteTopic(ref writer, topic);
        }

        WriteOptional(ref writer, snapshot, fields);
        writer.Flush();
        return output.Seal(StateEnvelope.Metadata, checked((byte)snapshot.FeatureLevel));
    }

    private static void WriteOptional(ref WireWriter writer, MetadataSnapshot snapshot, int fields)
    {
        if (fields >= FieldCountWithReplicas)
        {
            WriteMetadataReplicas(ref writer, snapshot.MetadataReplicas);
        }

        if (fields >= FieldCountWithRebalancing)
        {
            writer.Write(snapshot.IsRebalancing);
        }

        if (fields >= FieldCountWithCluster)
        {
            WriteCluster(ref writer, snapshot);
        }

        if (fields >= FieldCountWithLevel)
        {
            writer.Write(snapshot.FeatureLevelSince.Value);
        }

        if (fields >= FieldCountWithSubscriptions)
        {
            SubscriptionCodec.Write(ref writer, snapshot.Subscriptions);
        }

        if (fields >= FieldCountWithSecurity)
        {
            SecurityCodec.Write(ref writer, snapshot.Security);
        }

        if (fields >= FieldCountWithCatalog)
        {
            CatalogCodec.WriteState(ref writer, snapshot);
        }

        if (fields >= FieldCountWithSchemas)
        {
            SchemaStoreCodec.Write(ref writer, snapshot.Schemas);
        }

        if (fields >= FieldCountWithLinks)
        {
            LinkCodec.Write(ref writer, snapshot.Links);
        }
    }

    /// <exception cref="InvalidDataException">The bytes are no metadata, or are damaged.</exception>
    /// <exception cref="FeatureLevelException">They are of a level that this version does not speak.</exception>
    public static MetadataSnapshot Decode(ReadOnlyMemory<byte> bytes)
    {
        var body = StateEnvelope.Open(bytes, StateEnvelope.Metadata, out var level);
        if (!FeatureLevel.Spoken.Contains(level))
        {
            throw NotSpoken(level);
        }

        var reader = new WireReader(body);
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, FieldCount, "the metadata");
        var snapshot = new MetadataSnapshot
        {
            Version = new LogIndex(reader.ReadUInt64()),
            NextGroupId = new GroupId(reader.ReadUInt64()),
            NextProducerId = reader.ReadInt64(),
            Brokers = BrokerInfoCodec.ReadBrokers(ref reader),
            FeatureLevel = level,
        };
        snapshot = ReadTopics(ref reader, snapshot);
        snapshot = count >= FieldCountWithReplicas ? snapshot with { MetadataReplicas = ReadMetadataReplicas(ref reader) } : snapshot;
        snapshot = count >= FieldCountWithRebalancing ? snapshot with { IsRebalancing = reader.ReadBoolean() } : snapshot;
        snapshot = count >= FieldCountWithCluster ? ReadCluster(ref reader, snapshot) : snapshot;
        snapshot = count >= FieldCountWithLevel ? snapshot with { FeatureLevelSince = new LogIndex(reader.ReadUInt64()) } : snapshot;
        var subscriptions = count >= FieldCountWithSubscriptions
            ? SubscriptionCodec.Read(ref reader, snapshot)
            : snapshot.Subscriptions;
        snapshot = count >= FieldCountWithSecurity ? snapshot with { Security = SecurityCodec.Read(ref reader) } : snapshot;
        snapshot = count >= FieldCountWithCatalog ? CatalogCodec.ReadState(ref reader, snapshot) : snapshot;
        var schemas = count >= FieldCountWithSchemas ? SchemaStoreCodec.Read(ref reader) : SchemaStore.Empty;
        snapshot = count >= FieldCountWithLinks ? snapshot with { Links = LinkCodec.ReadLinks(ref reader) } : snapshot;
        StateFields.SkipRest(ref reader, count, FieldCountWithLinks);
        if (reader.Ok && !reader.End)
        {
            reader.Fail("the end of the metadata", $"{reader.Remaining} more bytes");
        }

        return reader.Ok
            ? snapshot.With(subscriptions) with { Schemas = schemas }
            : throw new InvalidDataException($"The captured metadata cannot be read. {reader.Error}");
    }

    /// <summary>The cluster has come to a level with which this version cannot go on.</summary>
    public static FeatureLevelException NotSpoken(int level) => new(
        $"The cluster is at feature level {level}, but this version supports only {FeatureLevel.Spoken}. "
        + $"The level cannot be lowered; run a version that supports level {level}");

    private static int FieldCountOf(MetadataSnapshot snapshot) =>
        !snapshot.Links.IsEmpty ? FieldCountWithLinks
        : snapshot.Schemas != SchemaStore.Empty ? FieldCountWithSchemas
        : CatalogCodec.HasState(snapshot) ? FieldCountWithCatalog
        : snapshot.Security != SecuritySnapshot.Empty ? FieldCountWithSecurity
        : !snapshot.Subscriptions.IsEmpty ? FieldCountWithSubscriptions
        : snapshot.FeatureLevel > FeatureLevel.First ? FieldCountWithLevel
        : HasCluster(snapshot) ? FieldCountWithCluster
        : snapshot.IsRebalancing ? FieldCountWithRebalancing
        : snapshot.MetadataReplicas.IsEmpty ? FieldCount
        : FieldCountWithReplicas;

    private static void WriteTopic(ref WireWriter writer, TopicInfo topic)
    {
        var hasFlags = topic.WasReplicaCountLowered || topic.WasEmptyAtResize;
        var hasConfig = topic.Config != TopicConfig.Default || hasFlags;
        writer.WriteArrayHeader(TopicFieldCount + (hasConfig ? 1 : 0) + (hasFlags ? 2 : 0));
        writer.Write(topic.Name);
        writer.Write(topic.ReplicaCount);
        writer.Write(topic.CreatedAt.Value);
        writer.Write(topic.CreationId);
        writer.WriteArrayHeader(topic.Partitions.Length);
        foreach (var partition in topic.Partitions)
        {
            PartitionInfoCodec.Write(ref writer, partition);
        }

        if (hasConfig)
        {
            TopicConfigCodec.Write(ref writer, topic.Config);
        }

        if (hasFlags)
        {
            writer.Write(topic.WasReplicaCountLowered);
            writer.Write(topic.WasEmptyAtResize);
        }
    }

    private static MetadataSnapshot ReadTopics(ref WireReader reader, MetadataSnapshot snapshot)
    {
        var topics = ImmutableDictionary.CreateBuilder<string, TopicInfo>(StringComparer.Ordinal);
        var byGroup = ImmutableDictionary.CreateBuilder<GroupId, PartitionInfo>();
        var left = reader.ReadArrayHeader();
        for (; left > 0 && reader.Ok; left--)
        {
            var topic = ReadTopic(ref reader, snapshot.Version);
            if (reader.Ok && !topics.TryAdd(topic.Name, topic))
            {
                reader.Fail("each topic once", $"'{topic.Name}' twice");
            }

            foreach (var partition in topic.Partitions)
            {
                // Ids below the next were given out, each to one partition.
                if (reader.Ok && (partition.Group.CompareTo(snapshot.NextGroupId) >= 0
                    || !byGroup.TryAdd(partition.Group, partition)))
                {
                    reader.Fail($"each group once, below {snapshot.NextGroupId}", $"group {partition.Group} of {partition}");
                }
            }
        }

        return snapshot with { Topics = new(topics.ToImmutable()), ByGroup = new(byGroup.ToImmutable()) };
    }

    private static TopicInfo ReadTopic(ref WireReader reader, LogIndex version)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, TopicFieldCount, "a topic");
        var (name, replicas) = (reader.ReadString(), reader.ReadInt32());
        var (createdAt, creationId) = (new LogIndex(reader.ReadUInt64()), reader.ReadInt64());

        // A header that announces more elements than bytes are left has failed the reader: the counts are safe to size by.
        var partitions = ImmutableArray.CreateBuilder<PartitionInfo>(reader.ReadArrayHeader());
        while (partitions.Count < partitions.Capacity && reader.Ok)
        {
            partitions.Add(PartitionInfoCodec.Read(ref reader, name, partitions.Count));
        }

        var config = count > TopicFieldCount ? TopicConfigCodec.Read(ref reader) : TopicConfig.Default;
        var wasLowered = count > TopicFieldCount + 1 && reader.ReadBoolean();
        var wasEmpty = count > TopicFieldCount + 2 && reader.ReadBoolean();
        StateFields.SkipRest(ref reader, count, TopicFieldCount + 3);
        return new TopicInfo(
            name,
            replicas,
            [.. partitions.Select(partition => partition with
            {
                Config = config, IsInternal = creationId == InternalTopics.CreationId, SubscriptionsAt = version,
            })],
            createdAt,
            creationId)
        {
            Config = config,
            WasReplicaCountLowered = wasLowered,
            WasEmptyAtResize = wasEmpty,
        };
    }
}
