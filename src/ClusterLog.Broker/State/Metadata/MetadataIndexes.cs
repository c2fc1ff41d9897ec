using System.Collections.Immutable;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// What rules would otherwise find by scanning the metadata. A <see cref="MetadataSnapshot"/> updates it whenever it
/// gets another collection, at a cost that follows the size of the change. Immutable, and never stored.
/// </summary>
internal sealed record MetadataIndexes
{
    /// <summary>Stands for every pattern in <see cref="SubscriptionsByTopic"/>. No topic has this name.</summary>
    public const string AnyPattern = "*";

    public static MetadataIndexes Empty { get; } = new();

    public ImmutableDictionary<int, BrokerLoad> LoadByBroker { get; private init; } = [];

    public ImmutableLookup<string> SubscriptionsByTopic { get; private init; } = ImmutableLookup<string>.Empty;

    /// <summary>The catalog entries whose owner does not exist.</summary>
    public ImmutableHashSet<CatalogKey> Orphans { get; private init; } = [];

    private ImmutableLookup<CatalogKey> EntriesByTopic { get; init; } = ImmutableLookup<CatalogKey>.Empty;

    private ImmutableLookup<CatalogKey> EntriesBySubscription { get; init; } = ImmutableLookup<CatalogKey>.Empty;

    public MetadataIndexes Follow(IEnumerable<(GroupId Key, PartitionInfo? Before, PartitionInfo? After)> changes)
    {
        var load = LoadByBroker.ToBuilder();
        foreach (var change in changes)
        {
            Count(change.Before?.Replicas ?? [], -1);
            Count(change.After?.Replicas ?? [], 1);
        }

        return this with { LoadByBroker = load.ToImmutable() };

        void Count(ImmutableArray<ReplicaId> replicas, int sign)
        {
            for (var position = 0; position < replicas.Length; position++)
            {
                var broker = replicas[position].Value;
                var held = load.GetValueOrDefault(broker);
                load[broker] = new(held.Replicas + sign, held.Leaders + (position == 0 ? sign : 0));
            }
        }
    }

    public MetadataIndexes Follow(
        IEnumerable<(string Key, TopicInfo? Before, TopicInfo? After)> changes, MetadataSnapshot after)
    {
        var addedOrRemoved = changes.Where(static change => change.Before is null || change.After is null);
        return CheckOwners(addedOrRemoved.SelectMany(change => EntriesByTopic[change.Key]), after);
    }

    public MetadataIndexes Follow(
        IEnumerable<(string Key, SubscriptionInfo? Before, SubscriptionInfo? After)> changes, MetadataSnapshot after)
    {
        var byTopic = SubscriptionsByTopic;
        List<CatalogKey> owned = [];
        foreach (var change in changes)
        {
            byTopic = byTopic.Move(change.Key, TopicOf(change.Before), TopicOf(change.After));
            owned.AddRange(EntriesBySubscription[change.Key]);
        }

        return CheckOwners(owned, after) with { SubscriptionsByTopic = byTopic };
    }

    public MetadataIndexes Follow(
        IEnumerable<(CatalogKey Key, CatalogEntry? Before, CatalogEntry? After)> changes, MetadataSnapshot after)
    {
        var byTopic = EntriesByTopic;
        var bySubscription = EntriesBySubscription;
        List<CatalogKey> changed = [];
        foreach (var (key, old, current) in changes)
        {
            byTopic = byTopic.Move(key, old?.OwnerTopic, current?.OwnerTopic);
            bySubscription = bySubscription.Move(key, old?.OwnerSubscription, current?.OwnerSubscription);
            changed.Add(key);
        }

        return CheckOwners(changed, after) with { EntriesByTopic = byTopic, EntriesBySubscription = bySubscription };
    }

    private static string? TopicOf(SubscriptionInfo? subscription) =>
        subscription?.Patterns is null ? subscription?.Topic : AnyPattern;

    private MetadataIndexes CheckOwners(IEnumerable<CatalogKey> keys, MetadataSnapshot snapshot)
    {
        var orphans = Orphans;
        foreach (var key in keys)
        {
            var entry = snapshot.Catalog.Find(key);
            var isOrphan = entry is not null && CatalogRules.RefuseOwners(snapshot, entry) is not null;
            orphans = isOrphan ? orphans.Add(key) : orphans.Remove(key);
        }

        return this with { Orphans = orphans };
    }
}
