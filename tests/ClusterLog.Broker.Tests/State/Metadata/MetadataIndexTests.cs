using System.Collections.Immutable;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.State.Accounts;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Metadata;

/// <summary>What the metadata updates change by change must equal what a scan finds.</summary>
public sealed class MetadataIndexTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void ChangesSince_AnyOtherVersion_AreExactlyTheDifferences(int seed)
    {
        const int Keys = 20;
        var random = new Random(seed);
        List<TrackedDictionary<int, object>> versions = [new(ImmutableDictionary<int, object>.Empty)];
        for (var step = 0; step < 3_000; step++)
        {
            // Some edits branch off, as a refused command does.
            var from = versions[Math.Max(0, versions.Count - 1 - random.Next(2))];
            var key = random.Next(Keys);
            var next = random.Next(3) == 0 ? from.Remove(key) : from.SetItem(key, new());
            versions.Add(next);
            var other = versions[Math.Max(0, versions.Count - 1 - random.Next(step % 2 == 0 ? 10 : 1_000))];

            var expected = Enumerable.Range(0, Keys)
                .Select(one => (Key: one, Before: other.GetValueOrDefault(one), After: next.GetValueOrDefault(one)))
                .Where(static one => one.Before != one.After);
            Assert.Equal(expected, next.ChangesSince(other).OrderBy(static one => one.Key));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Indexes_AfterRandomCommands_EqualAScan(int seed)
    {
        var random = new Random(seed);
        var cluster = new TenantCluster();
        var snapshot = cluster.Snapshot with { FeatureLevel = FeatureLevel.Failover };
        HashSet<Type> succeeded = [];
        for (var step = 0; step < 1_500; step++)
        {
            var command = Draw(cluster, random);
            var (after, result) = MetadataState.Apply(snapshot with { Version = snapshot.Version.Next }, command);
            if (result.IsOk)
            {
                succeeded.Add(command.GetType());
            }

            if (command is not AlterCatalogCommand)
            {
                var kept = snapshot.Catalog.Entries.Where(entry => HasOwners(after, entry));
                Assert.Equal(kept, after.Catalog.Entries.ToList());
            }

            AssertIndexes(after);
            snapshot = step % 500 == 499 ? MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(after)) : after;
        }

        Assert.Equal(8, succeeded.Count);
    }

    private static MetadataCommand Draw(TenantCluster cluster, Random random)
    {
        var id = cluster.NextId();
        var settings = new SubscriptionSettings { FailuresMax = 0 };
        var entry = new CatalogEntry(new("test", AclResourceType.Topic, Name()), default)
        {
            OwnerTopic = random.Next(2) == 0 ? Name() : "",
            OwnerSubscription = random.Next(2) == 0 ? Name() : "",
        };
        return random.Next(12) switch
        {
            0 or 1 => cluster.Topic(Name(), random.Next(1, 3)),
            2 => new DeleteTopicCommand(Name()) { Retires = random.Next(2) == 0 },
            3 or 4 => new CreateSubscriptionCommand(Name(), Name(), id, [], settings),
            5 => new CreatePatternSubscriptionCommand(
                Name(), $"{Name()[0]}.*", id, ImmutableSortedDictionary<string, ImmutableArray<long>>.Empty, settings),
            6 or 7 => new DeleteSubscriptionCommand(Name()),
            8 => new AddPartitionsCommand(Name(), 3, [[1]]),
            9 when id > 700 => new AlterTenantCommand(id, TenantCluster.Create("c")),
            _ => new AlterCatalogCommand(id, [CatalogChange.Put(entry)]),
        };

        string Name() => $"{"abc"[random.Next(3)]}.{random.Next(4)}";
    }

    private static bool HasOwners(MetadataSnapshot snapshot, CatalogEntry entry) =>
        (entry.OwnerTopic.Length == 0 || snapshot.Topics.ContainsKey(entry.OwnerTopic))
        && (entry.OwnerSubscription.Length == 0 || snapshot.Subscriptions.ContainsKey(entry.OwnerSubscription));

    private static void AssertIndexes(MetadataSnapshot snapshot)
    {
        Assert.Empty(snapshot.Indexes.Orphans);
        Assert.Equal(new(snapshot.ByGroup.Count, snapshot.ByGroup.Count), Placement.LoadOf(snapshot)[1]);
        foreach (var topic in snapshot.Topics.Values)
        {
            var expected = snapshot.Subscriptions.Values.Where(
                one => one.Includes(topic.Name) && (one.Patterns is null || !topic.Config.IsRetired));
            Assert.All(topic.Partitions, one => Assert.Equal(expected, snapshot.ByGroup[one.Group].Subscriptions));
            Assert.Equal(expected, topic.Subscriptions);
        }

        foreach (var tenant in snapshot.Security.Tenants.All)
        {
            var partitions = snapshot.ByGroup.Values.Count(one => TenantTable.Owns(tenant, one.Topic));
            var definitions = snapshot.Topics.Keys
                .Concat(snapshot.Subscriptions.Keys)
                .Concat(snapshot.Catalog.Entries.Select(static entry => entry.Key.Resource))
                .Count(name => TenantTable.Owns(tenant, name));
            Assert.Equal(new(partitions, definitions), snapshot.Census.Of(tenant));
        }
    }
}
