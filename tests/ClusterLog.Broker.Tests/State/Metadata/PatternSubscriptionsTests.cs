using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class PatternSubscriptionsTests
{
    private static readonly SubscriptionSettings Settings = new() { DeadLetterTopic = "work.dead" };
    private static readonly TopicConfig Compacted = new() { Cleanup = CleanupPolicy.Compact };

    private readonly MetadataState _state = new(NullLogger<MetadataState>.Instance);

    public PatternSubscriptionsTests()
    {
        Apply(new RegisterBrokerCommand(new BrokerInfo(1, "h", 1, "h:2", "h:3", FeatureLevel.Spoken.Announce("v"), 1)));
        Apply(new SetFeatureLevelCommand(FeatureLevel.QueueControl));
        Apply(Topic("work.dead"));
    }

    private MetadataSnapshot Snapshot => _state.Snapshot;

    [Fact]
    public void Create_ToAPattern_IsToTheTopicsThatThereAreAndToThoseThatCome()
    {
        Apply(Topic("orders.eu", partitions: 2));
        Apply(Topic("bills.eu"));
        var created = Apply(Create("work", "orders.*"));
        Assert.Equal(["orders.eu"], TopicsOf("work"));
        var subscription = Snapshot.Subscriptions["work"];
        Assert.All(Snapshot.Topics["orders.eu"].Partitions, partition =>
        {
            Assert.Same(subscription, Assert.Single(partition.ServedSubscriptions));
            Assert.Equal(created.Index, partition.SubscriptionsAt);
            Assert.Same(partition, Snapshot.ByGroup[partition.Group]);
        });

        Apply(Topic("orders.us"));
        Apply(Topic("orders.us.old"));
        Assert.Equal(["orders.eu", "orders.us"], TopicsOf("work"));
        Apply(new AddPartitionsCommand("orders.us", 2, [[1]]));
        Assert.Same(subscription, Assert.Single(Snapshot.FindPartition("orders.us", 1)!.ServedSubscriptions));

        Apply(new DeleteTopicCommand("orders.eu"));
        Assert.Equal(["orders.us"], TopicsOf("work"));
        Apply(new DeleteSubscriptionCommand("work"));
        Assert.All(Snapshot.ByGroup.Values, static partition => Assert.Empty(partition.Subscriptions));
    }

    [Fact]
    public void Pattern_OfAllTopics_LeavesOutThoseOfBrokersAndOfDeadLetters()
    {
        Apply(Topic("a"));
        Apply(Topic("failed"));
        Apply(Topic("other.dead"));
        Apply(new CreateTopicCommand(InternalTopics.Groups, 1, 1, InternalTopics.CreationId, [[1]]));
        Apply(Create("work", "#", Settings with { DeadLetterTopic = "failed" }));
        Apply(Topic("late.dead"));
        Assert.Equal(["a"], TopicsOf("work"));

        // Those of another, of a name that somebody has chosen, are for who asks for them.
        Apply(Create("both", "a,failed"));
        Assert.Equal(["a", "failed"], TopicsOf("both"));
    }

    [Fact]
    public void Pattern_OfTopicsNamedLikeAGroupsQueue_LeavesOutOnlyThoseThatARedriveMade()
    {
        Apply(Topic("early._redriven"));
        Apply(Create("work", "#"));
        Apply(new SetFeatureLevelCommand(FeatureLevel.ExactGrowth));
        Apply(Topic("late._redriven"));
        Apply(Topic("group._redriven") with { Config = new() { HoldsRedriven = true } });
        Apply(Create("later", "#"));

        Assert.Contains("group._redriven", Snapshot.Topics.Keys);
        Assert.Equal(["early._redriven", "late._redriven"], TopicsOf("work"));
        Assert.Equal(["early._redriven", "late._redriven"], TopicsOf("later"));
    }

    [Fact]
    public void Topic_WhoseSettingsDoNotGoWithQueues_BelongsToNoPatternUntilTheyDo()
    {
        Apply(Create("work", "#"));
        Apply(Topic("keys") with { Config = Compacted });
        Apply(Topic("fast") with { Config = new TopicConfig { Durability = Durability.Memory } });
        Assert.Empty(TopicsOf("work"));

        var altered = Apply(new AlterTopicCommand("fast", SettingChanges.OfTopic("durability=disk")) { IsWide = true });
        Assert.Empty(TopicsOf("work"));
        Apply(new ReachDurabilityCommand(Snapshot.Topics["fast"].Partitions[0].Group, altered.Index));
        Assert.Equal(["fast"], TopicsOf("work"));

        // There is no way back: what is done could be forgotten.
        AssertRefused(
            ErrorCode.InvalidArgument,
            new AlterTopicCommand("fast", SettingChanges.OfTopic("cleanup=compact")),
            "a subscription relies on it");
    }

    [Fact]
    public void Starts_OfTopics_HoldForThoseThatWereThereOnly()
    {
        Apply(Topic("a", partitions: 2));
        Apply(Create("work", "*", starts: ("a", [7])));
        Assert.Equal((7, 0), (StartOf("a", 0), StartOf("a", 1)));
        Apply(new DeleteTopicCommand("a"));
        Apply(Topic("a"));
        Assert.Equal(0, StartOf("a", 0));
    }

    [Fact]
    public void ProducerIds_OfDeadLetters_AreOfOnePartitionEach()
    {
        Apply(Topic("a"));
        Apply(Topic("b"));
        Apply(Create("work", "*"));
        Apply(Create("other", "*"));
        var ids = new HashSet<long>();
        AddAll();
        Assert.Equal(4, ids.Count);

        // Its letters are counted anew.
        Apply(new DeleteTopicCommand("a"));
        Apply(Topic("a"));
        AddAll();
        Assert.Equal(6, ids.Count);
        Assert.All(ids, id => Assert.InRange(id, 1, Snapshot.NextProducerId - 1));

        void AddAll() => ids.UnionWith(
            from subscription in Snapshot.Subscriptions.Values
            from topic in Snapshot.TopicsOf(subscription)
            select subscription.LetterProducerOf(topic.Partitions[0]));
    }

    [Theory]
    [InlineData("a,,b", "topic must have a pattern at character 3; found none")]
    [InlineData("orders.e*", "topic must have * and # only as whole words at character 1; found 'e*'")]
    [InlineData("orders/*", "topic must have * and # only as whole words at character 1; found 'orders/*'")]
    [InlineData("orders", "topic must contain '*', '#' or a comma; found 'orders'")]
    [InlineData("a b.*", "topic must have patterns that can match a topic name; found 'a b.*'")]
    public void Create_ToWhatIsNoPattern_IsRefusedInWords(string pattern, string expected) =>
        AssertRefused(ErrorCode.InvalidArgument, Create("work", pattern), expected);

    [Fact]
    public void Create_OfWhatBreaksARule_IsRefusedInWords()
    {
        AssertRefused(ErrorCode.InvalidArgument, Create("a/b", "#"), "its name must have 1 to 249 letters");
        AssertRefused(ErrorCode.InvalidArgument, Create("work", "#", starts: ("a", [-1])), "offsets must be 0 or more");
        AssertRefused(
            ErrorCode.InvalidArgument,
            Create("work", "#", Settings with { LeaseMs = -1 }),
            "lease must be a duration from 0 to 12h");
        AssertRefused(ErrorCode.InvalidArgument, Create("work", new string('*', 5_000)), "at most 4096 characters; found 5000");
        AssertRefused(
            ErrorCode.UnknownTopic,
            Create("work", "#", Settings with { DeadLetterTopic = "none" }),
            "dead-letter topic 'none' does not exist");
        Apply(Create("work", "#"));
        AssertRefused(ErrorCode.SubscriptionAlreadyExists, Create("work", "#"), "already exists");
    }

    [Fact]
    public void Patterns_BeyondWhatATopicMayHave_KeepTheTopicOrThemselvesOut()
    {
        for (var number = 0; number <= MetadataLimits.EarlySubscriptionsPerTopicMax; number++)
        {
            Assert.True(Apply(Create($"s{number}", "a.*")).IsOk);
        }

        AssertRefused(
            ErrorCode.TooManySubscriptions, Topic("a.b"), "'a.b' would match the patterns of 33 subscriptions");
        Apply(new DeleteSubscriptionCommand("s0"));
        Assert.True(Apply(Topic("a.b")).IsOk);
        AssertRefused(ErrorCode.TooManySubscriptions, Create("s0", "#"), "Topic 'a.b' has 32 subscriptions");
        Assert.True(Apply(Create("s0", "b.#")).IsOk);
    }

    [Fact]
    public void Capture_OfAPattern_ReadsBackWithItsTopics()
    {
        Apply(Topic("a.b", partitions: 2));
        Apply(Create("s", "a.#", starts: ("a.b", [7, 8])));
        var bytes = MetadataSnapshotCodec.Encode(Snapshot);
        Assert.EndsWith("00" + "91" + "92" + "a3612e62" + "920708", Convert.ToHexStringLower(bytes.Span), StringComparison.Ordinal);
        var decoded = MetadataSnapshotCodec.Decode(bytes);
        Assert.Equal(MetadataText.Of(Snapshot), MetadataText.Of(decoded));
        Assert.Equal(bytes.ToArray(), MetadataSnapshotCodec.Encode(decoded).ToArray());
        var partition = decoded.FindPartition("a.b", 1)!;
        Assert.Equal(8, Assert.Single(partition.ServedSubscriptions).StartOf(partition));
    }

    [Fact]
    public void Gate_BelowTheirLevel_KeepsPatternsOut()
    {
        var earlier = Snapshot with { FeatureLevel = FeatureLevel.QueueControl - 1 };
        var refused = FeatureGate.Refuse(Create("work", "#"), earlier);
        Assert.Equal(ErrorCode.FeatureLevelTooLow, refused?.Error);
        Assert.Contains("a subscription to a pattern of topics needs 9", refused?.Message, StringComparison.Ordinal);
        Assert.Null(FeatureGate.Refuse(Create("work", "#"), Snapshot));
    }

    [Fact]
    public void Create_ByTheCommandForNames_TakesNoPattern()
    {
        // An earlier version has refused it, and its log says so for ever.
        Apply(Topic("a"));
        AssertRefused(ErrorCode.UnknownTopic, new CreateSubscriptionCommand("work", "*", 0, [], Settings), "Topic '*' does not exist");
    }

    private static CreateTopicCommand Topic(string name, int partitions = 1) =>
        new(name, partitions, 1, 0, [.. Enumerable.Repeat(ImmutableArray.Create(1), partitions)]);

    private static CreatePatternSubscriptionCommand Create(
        string name, string pattern, SubscriptionSettings? settings = null, params (string Topic, ImmutableArray<long> Offsets)[] starts) =>
        new(name, pattern, 0, SubscriptionInfo.NoStarts.AddRange(starts.ToDictionary(static one => one.Topic, static one => one.Offsets)), settings ?? Settings);

    private IEnumerable<string> TopicsOf(string subscription) =>
        Snapshot.TopicsOf(Snapshot.Subscriptions[subscription]).Select(static topic => topic.Name);

    private long StartOf(string topic, int partition) =>
        Snapshot.Subscriptions["work"].StartOf(Snapshot.FindPartition(topic, partition)!);

    private MetadataResult Apply(MetadataCommand command) =>
        _state.Apply(Snapshot.Version.Next, MetadataCommandCodec.Encode(command));

    private void AssertRefused(ErrorCode expected, MetadataCommand command, string words)
    {
        var before = Snapshot;
        var result = Apply(command);
        Assert.Contains(words, result.Message, StringComparison.Ordinal);
        Assert.Equal(expected, result.Error);
        Assert.Equal(before, Snapshot with { Version = before.Version });
    }
}
