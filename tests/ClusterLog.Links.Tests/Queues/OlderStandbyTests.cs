using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Queues;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Tests.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Links.Tests.Queues;

/// <summary>Definitions from a source with a higher feature level.</summary>
public sealed class OlderStandbyTests
{
    private static readonly QueueDefinitions Source = new(
        [Guid.AllBitsSet],
        [
            new("backoff", "a", 1, SubscriptionInfo.NoStarts, new() { FailuresMax = 0, BacksOffAfterExpiry = true }),
            new(
                "snapshot",
                "a",
                2,
                SubscriptionInfo.NoStarts,
                new() { FailuresMax = 0, IsPaused = true, SnapshotExpiresAt = 1 }),
        ],
        [ExpiryEntry.MarkAuthorized(new(ExpiryEntry.KeyOf("a"), "1 0"u8.ToArray()) { OwnerTopic = "a" })],
        [],
        IsPartial: false);

    [Fact]
    public void Mirror_WithASettingOfAHigherLevel_NeedsThatLevel()
    {
        var cluster = new LinkedMetadata(level: FeatureLevel.Links);
        cluster.Require(cluster.Mirror("a"));
        var (config, other) = (TopicConfig.Default with { HiddenRetentionMs = 1_000 }, cluster.Mirror("b"));

        MetadataCommand[] commands =
        [
            new ConfigureMirrorCommand(cluster.Link.Id, "a", config),
            other with { Topic = other.Topic with { Config = config } },
        ];

        Assert.All(commands, command => Assert.Equal(FeatureLevel.Streams, FeatureGate.Needed(command).Level));
    }

    [Fact]
    public void ToLevel_OfAShareGroupThatParksDeadRecords_RetriesThemInstead()
    {
        var parking = new SubscriptionSettings
        {
            ShareGroup = "g", ReadsUncommitted = true, LetterRefusal = LetterRefusal.Denied,
        };
        var source = Source with { Subscriptions = [new("g", "a", 1, SubscriptionInfo.NoStarts, parking)] };

        var older = DefinitionDowngrade.ToLevel(source, FeatureLevel.Letters - 1);

        Assert.Equal(
            parking with { LetterRefusal = LetterRefusal.None, FailuresMax = 0 }, older.Subscriptions[0].Settings);
        Assert.Contains("needs feature level 38", Assert.Single(older.Findings).Message, StringComparison.Ordinal);
        Assert.Equal(parking, DefinitionDowngrade.ToLevel(source, FeatureLevel.Letters).Subscriptions[0].Settings);
    }

    [Theory]
    [InlineData(FeatureLevel.Links, "backoff")]
    [InlineData(FeatureLevel.Streams, "backoff snapshot")]
    [InlineData(FeatureLevel.StreamLifecycle, "backoff snapshot")]
    public void Plan_CopiesOnlyWhatEveryBrokerCanApply(int level, string copied)
    {
        var (cluster, isCurrent) = (new LinkedMetadata(level: level), level == FeatureLevel.StreamLifecycle);
        cluster.Require(cluster.Mirror("a"));
        HashSet<string> topics = ["a"];
        var round = new CopyRound(cluster.Link, null!, topics, new Dictionary<TopicPartition, long>(), 0, topics);
        var source = DefinitionDowngrade.ToLevel(Source, level);

        var plan = new DefinitionPlan(cluster.Snapshot, cluster.Link, round, source);

        Assert.All(plan.Commands, command => Assert.True(cluster.Apply(command).IsOk));
        var (subscriptions, catalog) = (cluster.Snapshot.Subscriptions, cluster.Snapshot.Catalog);
        Assert.Equal(copied, string.Join(' ', subscriptions.Keys.Order(StringComparer.Ordinal)));
        Assert.Equal(isCurrent, subscriptions["backoff"].Settings.BacksOffAfterExpiry);
        Assert.Equal(isCurrent, catalog.Entries.Any(ExpiryEntry.IsAuthorized));
        Assert.Equal(isCurrent, source.Findings.Count == 0);
        Assert.Equal(level == FeatureLevel.Links, plan.Findings.Exists(static one => one.Name == "snapshot"));
    }

    [Theory]
    [InlineData(FeatureLevel.StreamLifecycle, false)]
    [InlineData(FeatureLevel.Failover, true)]
    public void ToLevel_ReadUncommitted_IsKeptOrReported(int level, bool isKept)
    {
        var settings = new SubscriptionSettings { ShareGroup = "g", ReadsUncommitted = true };
        var source = Source with { Subscriptions = [new("g", "a", 1, SubscriptionInfo.NoStarts, settings)] };

        var copy = DefinitionDowngrade.ToLevel(source, level);

        Assert.Equal(isKept, copy.Subscriptions[0].Settings.ReadsUncommitted);
        Assert.Equal(isKept, copy.Findings.Count == 0);
    }
}
