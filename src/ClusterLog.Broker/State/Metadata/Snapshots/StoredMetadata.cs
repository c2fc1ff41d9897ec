using System.Collections.Immutable;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A stored <see cref="MetadataSnapshot"/>. Lists are sorted, so that equal states have equal bytes.</summary>
[WireRecord]
internal sealed partial record StoredMetadata(
    LogIndex Version,
    GroupId NextGroupId,
    long NextProducerId,
    IReadOnlyList<StoredBroker> Brokers,
    IReadOnlyList<StoredTopicInfo> Topics)
{
    /// <summary>The metadata group's replicas other than the founding ones.</summary>
    [WireOptional]
    public IReadOnlyList<(int Broker, uint Incarnation, long DirectoryId)> Replicas { get; init; } = [];

    [WireOptional]
    public bool IsRebalancing { get; init; }

    [WireOptional(When = nameof(HasCluster))]
    public StoredCluster Cluster { get; init; } = StoredCluster.None;

    [WireOptional(When = nameof(IsLevelRaised))]
    public LogIndex LevelSince { get; init; }

    [WireOptional]
    public IReadOnlyList<StoredSubscriptionInfo> Subscriptions { get; init; } = [];

    [WireOptional, WireCodec(typeof(SecurityCodec))]
    public SecuritySnapshot Security { get; init; } = SecuritySnapshot.Empty;

    [WireOptional(When = nameof(HasCatalog))]
    public StoredCatalog Catalog { get; init; } = StoredCatalog.None;

    [WireOptional, WireCodec(typeof(SchemaStoreCodec))]
    public SchemaStore Schemas { get; init; } = SchemaStore.Empty;

    [WireOptional]
    public IReadOnlyList<LinkInfo> Links { get; init; } = [];

    [WireOptional]
    public IReadOnlyList<(uint NameHash, int Generation)> Deleted { get; init; } = [];

    /// <summary>The feature level, which the envelope holds.</summary>
    [WireIgnore]
    public int Level { get; init; }

    private bool HasCluster => Cluster.Id != 0 || Cluster.Removed.Count > 0;

    private bool IsLevelRaised => Level > FeatureLevel.First;

    private bool HasCatalog => Catalog.Entries.Count > 0 || Catalog.UpdateIds.Count > 0;

    public static StoredMetadata Of(MetadataSnapshot snapshot) => new(
        snapshot.Version,
        snapshot.NextGroupId,
        snapshot.NextProducerId,
        [.. snapshot.Brokers.Values.Select(StoredBroker.Of)],
        [.. snapshot.Topics.Values.OrderBy(topic => topic.Name, StringComparer.Ordinal).Select(StoredTopicInfo.Of)])
    {
        Replicas =
            [.. snapshot.MetadataReplicas.Select(one => (one.Key, one.Value.Incarnation, one.Value.DirectoryId))],
        IsRebalancing = snapshot.IsRebalancing,
        Cluster = StoredCluster.Of(snapshot),
        Level = snapshot.FeatureLevel,
        LevelSince = snapshot.FeatureLevelSince,
        Subscriptions = [.. snapshot.Subscriptions.Values.Select(StoredSubscriptionInfo.Of)],
        Security = snapshot.Security,
        Catalog = new(
            [.. snapshot.Catalog.Entries],
            [.. snapshot.CatalogUpdates.Select(update => update.Id)],
            [.. snapshot.CatalogUpdates.Select(update => update.Version)]),
        Schemas = snapshot.Schemas,
        Links = [.. snapshot.Links.Values],
        Deleted = snapshot.DeletedTopics.Entries,
    };

    public MetadataSnapshot ToSnapshot()
    {
        var topics = Topics.Select(topic => topic.ToInfo(Version)).ToList();
        var snapshot = new MetadataSnapshot
        {
            Version = Version,
            NextGroupId = NextGroupId,
            NextProducerId = NextProducerId,
            Brokers = Brokers.ToImmutableSortedDictionary(broker => broker.Id, broker => broker.ToInfo()),
            FeatureLevel = Level,
            FeatureLevelSince = LevelSince,
            Topics = new(topics.ToImmutableDictionary(topic => topic.Name, StringComparer.Ordinal)),
            ByGroup = new(topics.SelectMany(topic => topic.Partitions).ToImmutableDictionary(one => one.Group)),
            MetadataReplicas = Replicas.ToImmutableSortedDictionary(
                one => one.Broker, one => new MetadataReplica(one.Incarnation, one.DirectoryId)),
            IsRebalancing = IsRebalancing,
            Security = Security,
            Catalog = Catalog.Entries.Aggregate(CatalogSnapshot.Empty, (all, entry) => all.With(entry)),
            CatalogUpdates = [.. Catalog.UpdateIds.Zip(Catalog.UpdateVersions)],
            Links = MetadataSnapshot.Empty.Links.SetItems(Links.Select(link => KeyValuePair.Create(link.Name, link))),
            DeletedTopics = new([.. Deleted]),
        };
        var subscriptions = Subscriptions.ToImmutableSortedDictionary(
            one => one.Name, one => one.ToInfo(), StringComparer.Ordinal);
        return Cluster.AddTo(snapshot).With(new(subscriptions)) with { Schemas = Schemas };
    }

    private void Validate(ref WireReader reader)
    {
        StateCodec.RequireDistinct(ref reader, "broker", Brokers.Select(broker => broker.Id));
        StateCodec.RequireDistinct(ref reader, "topic", Topics.Select(topic => topic.Name));
        StateCodec.RequireDistinct(ref reader, "replica of the metadata", Replicas.Select(replica => replica.Broker));
        HashSet<GroupId> groups = [];
        foreach (var topic in Topics)
        {
            foreach (var (number, group) in topic.Partitions.Select(partition => partition.Group).Index())
            {
                if (group.Value >= NextGroupId.Value || !groups.Add(group))
                {
                    reader.Fail($"each group once, below {NextGroupId}", $"group {group} of {topic.Name}/{number}");
                }
            }
        }

        var names = Topics.Select(topic => topic.Name).ToHashSet();
        HashSet<string> seen = [];
        foreach (var one in Subscriptions)
        {
            if (!seen.Add(one.Name) || (!one.IsPattern && !names.Contains(one.Topic)))
            {
                reader.Fail("each subscription once, to a topic that exists", $"'{one.Name}' to '{one.Topic}'");
            }
        }
    }
}

[WireRecord]
internal sealed partial record StoredCatalog(
    IReadOnlyList<CatalogEntry> Entries, IReadOnlyList<long> UpdateIds, IReadOnlyList<long> UpdateVersions)
{
    public static StoredCatalog None { get; } = new([], [], []);
}
