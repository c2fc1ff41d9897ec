using System.Collections.Immutable;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The cluster's metadata after one entry of its log. Immutable: readers on any thread take the newest and keep it as
/// long as they like. Two snapshots share what has not changed, and <c>ChangesSince</c> on their collections
/// lists the rest.
/// </summary>
internal sealed record MetadataSnapshot
{
    /// <summary>Before the first entry.</summary>
    public static MetadataSnapshot Empty { get; } = new();

    /// <summary>The index of the last entry applied.</summary>
    public LogIndex Version { get; init; }

    /// <summary>The registered brokers by id, in order.</summary>
    public ImmutableSortedDictionary<int, BrokerInfo> Brokers { get; init; } =
        ImmutableSortedDictionary<int, BrokerInfo>.Empty;

    /// <summary>The topics by name; names differ by case.</summary>
    public TrackedDictionary<string, TopicInfo> Topics
    {
        get;
        init
        {
            var changes = value.ChangesSince(field).ToList();
            field = value;
            Indexes = Indexes.Follow(changes, this);
            Census = Census.Follow(changes);
        }
    } = new(ImmutableDictionary.Create<string, TopicInfo>(StringComparer.Ordinal));

    /// <summary>Every partition of every topic by its group; the metadata group itself is not among them.</summary>
    public TrackedDictionary<GroupId, PartitionInfo> ByGroup
    {
        get;
        init
        {
            Indexes = Indexes.Follow(value.ChangesSince(field));
            field = value;
        }
    } = new(ImmutableDictionary<GroupId, PartitionInfo>.Empty);

    /// <summary>The subscriptions by name, in order; names differ by case.</summary>
    public TrackedDictionary<string, SubscriptionInfo> Subscriptions
    {
        get;
        init
        {
            var changes = value.ChangesSince(field).ToList();
            field = value;
            Indexes = Indexes.Follow(changes, this);
            Census = Census.Follow(changes);
        }
    } = new(ImmutableSortedDictionary.Create<string, SubscriptionInfo>(StringComparer.Ordinal));

    /// <summary>The id that the next partition's group gets. It only rises; 0 is the metadata group.</summary>
    public GroupId NextGroupId { get; init; } = new(1);

    /// <summary>The first producer id that nobody has got yet.</summary>
    public long NextProducerId { get; init; } = 1;

    /// <summary>The replicas of the metadata group itself that have taken a founding one's place, by broker.</summary>
    public ImmutableSortedDictionary<int, MetadataReplica> MetadataReplicas { get; init; } =
        ImmutableSortedDictionary<int, MetadataReplica>.Empty;

    /// <summary>Whether brokers are to be levelled: an operator has asked for that, and it is not done yet.</summary>
    public bool IsRebalancing { get; init; }

    /// <summary>The cluster's id, given once; 0 before that.</summary>
    public long ClusterId { get; init; }

    /// <summary>The brokers that the cluster began with; empty while it has no id.</summary>
    public ImmutableSortedSet<int> Founders { get; init; } = [];

    /// <summary>The brokers that are to vote on the metadata; empty while the cluster has no id: then it is its founders.</summary>
    public ImmutableSortedSet<int> MetadataVoters { get; init; } = [];

    /// <summary>The brokers that were removed, each with the data directory that it had.</summary>
    public ImmutableSortedDictionary<int, long> Removed { get; init; } = ImmutableSortedDictionary<int, long>.Empty;

    /// <summary>The recoveries from a lost majority, oldest first.</summary>
    public ImmutableList<ClusterRecovery> Recoveries { get; init; } = [];

    /// <summary>What the cluster may make use of; never falls.</summary>
    public int FeatureLevel { get; init; } = ClusterLog.Replication.Foundation.Features.FeatureLevel.First;

    /// <summary>The entry that raised it so far; zero while it never was.</summary>
    public LogIndex FeatureLevelSince { get; init; }

    /// <summary>Users, ACLs and quotas.</summary>
    public SecuritySnapshot Security
    {
        get;
        init
        {
            field = value;
            Census = Census.FollowSecurityAndSchemas(this);
        }
    } = SecuritySnapshot.Empty;

    /// <summary>The gateways' definitions and the attachments of queues.</summary>
    public CatalogSnapshot Catalog
    {
        get;
        init
        {
            var changes = value.ChangesSince(field).ToList();
            field = value;
            Indexes = Indexes.Follow(changes, this);
            Census = Census.Follow(changes);
        }
    } = CatalogSnapshot.Empty;

    /// <summary>The schema registry.</summary>
    public SchemaStore Schemas
    {
        get;
        init
        {
            field = value;
            Census = Census.FollowSecurityAndSchemas(this);
        }
    } = SchemaStore.Empty;

    /// <summary>The links to other clusters, by name.</summary>
    public ImmutableSortedDictionary<string, LinkInfo> Links { get; init; } =
        ImmutableSortedDictionary.Create<string, LinkInfo>(StringComparer.Ordinal);

    /// <summary>The latest catalog updates, oldest first, by which retries are recognized.</summary>
    public ImmutableList<(long Id, long Version)> CatalogUpdates { get; init; } = [];

    public DeletedTopics DeletedTopics { get; init; } = DeletedTopics.None;

    public MetadataIndexes Indexes { get; private init; } = MetadataIndexes.Empty;

    public TenantCensus Census { get; private init; } = TenantCensus.Empty;

    /// <summary>
    /// The brokers that are to hold the metadata, and so all of the cluster: its founders, and those that have joined;
    /// without those that were removed. Empty while the cluster has no id.
    /// </summary>
    public IEnumerable<int> MetadataMembers => ClusterId == 0
        ? []
        : Founders.Where(founder => !Removed.ContainsKey(founder)).Union(MetadataReplicas.Keys).Order();

    /// <summary>Whether a broker was removed with this data directory; with another it may join again.</summary>
    public bool IsRemoved(int broker, long directoryId) =>
        Removed.TryGetValue(broker, out var removed) && removed == directoryId;

    /// <summary>
    /// Whether a partition's replicas differ. No move of it is planned, and none ends, until that is settled.
    /// </summary>
    public bool IsDisputed(GroupId group) => ByGroup.GetValueOrDefault(group)?.Dispute is not null;

    /// <summary>A broker's replica of the metadata group.</summary>
    public ReplicaId MetadataReplicaOn(int broker) => new(broker, MetadataReplicas.GetValueOrDefault(broker).Incarnation);

    /// <summary>The same with other subscriptions; the partitions of topics that get others by that know them as of <see cref="Version"/>.</summary>
    public MetadataSnapshot With(TrackedDictionary<string, SubscriptionInfo> subscriptions)
    {
        if (subscriptions == Subscriptions)
        {
            return this;
        }

        var after = this with { Subscriptions = subscriptions };
        var topics = Topics;
        var byGroup = ByGroup;
        foreach (var topic in TopicsAffectedBy(subscriptions))
        {
            var ofTopic = after.SubscriptionsTo(topic.Name, topic.IsInternal || topic.Config.IsHiddenFromPatterns);
            if (ofTopic.SequenceEqual(topic.Subscriptions, ReferenceEquals))
            {
                continue;
            }

            var partitions = ImmutableArray.CreateRange(
                topic.Partitions,
                partition => partition with { Subscriptions = ofTopic, SubscriptionsAt = Version });
            topics = topics.SetItem(topic.Name, topic with { Partitions = partitions });
            foreach (var partition in partitions)
            {
                byGroup = byGroup.SetItem(partition.Group, partition);
            }
        }

        return after with { Topics = topics, ByGroup = byGroup };
    }

    /// <summary>The subscriptions that a topic of this name has or would get, ordered by name.</summary>
    /// <param name="isHidden">Whether no pattern matches the topic, for example because it is internal.</param>
    public ImmutableArray<SubscriptionInfo> SubscriptionsTo(string topic, bool isHidden)
    {
        var byPattern = Indexes.SubscriptionsByTopic[MetadataIndexes.AnyPattern]
            .Where(name => !isHidden && Subscriptions[name].Includes(topic));
        var names = Indexes.SubscriptionsByTopic[topic].Concat(byPattern).Order(StringComparer.Ordinal);
        return [.. names.Select(name => Subscriptions[name])];
    }

    /// <summary>The topics of which a subscription's workers get records now, by name.</summary>
    public IEnumerable<TopicInfo> TopicsOf(SubscriptionInfo subscription) => subscription.Patterns is null
        ? Topics.TryGetValue(subscription.Topic, out var topic) ? [topic] : []
        : Topics.Values
            .Where(topic => topic.Partitions.All(partition => partition.FindServed(subscription.Name) == subscription))
            .OrderBy(static topic => topic.Name, StringComparer.Ordinal);

    /// <summary>The partition of records; null where topic or partition are unknown, or the topic is one of the brokers' own.</summary>
    public PartitionInfo? FindPartition(string topic, int partition, Guid topicId = default) =>
        FindPlaced(topic, partition, topicId) is { IsCoordinator: false, Config.IsRestoring: false } found ? found : null;

    /// <summary>The partition, whatever it holds; null where topic or partition are unknown.</summary>
    public PartitionInfo? FindPlaced(string topic, int partition, Guid topicId = default) =>
        Topics.TryGetValue(topic, out var info) && info.Matches(topicId) && (uint)partition < (uint)info.Partitions.Length
            ? info.Partitions[partition]
            : null;

    /// <summary>Whether the name of an entry's writer belongs to a user who was created after the entry.</summary>
    public bool HasNewerUserThan(CatalogEntry entry) =>
        Security.Users.GetValueOrDefault(entry.Writer)?.CreatedVersion > entry.Version;

    /// <summary>Whether the name belongs to a topic with another id. False for an empty id.</summary>
    public bool HasOtherTopic(string name, Guid id) => Topics.TryGetValue(name, out var topic) && !topic.Matches(id);

    private IEnumerable<TopicInfo> TopicsAffectedBy(TrackedDictionary<string, SubscriptionInfo> subscriptions)
    {
        var changed = subscriptions.ChangesSince(Subscriptions)
            .SelectMany(static change => new[] { change.Before, change.After })
            .OfType<SubscriptionInfo>()
            .ToList();
        return changed.Exists(static one => one.Patterns is not null)
            ? Topics.Values
            : changed.Select(static one => one.Topic).Distinct().Select(Topics.GetValueOrDefault).OfType<TopicInfo>();
    }
}
