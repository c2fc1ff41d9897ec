using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class SubscriptionsTests
{
    private static readonly SubscriptionSettings Settings = new() { DeadLetterTopic = "dead" };

    private readonly MetadataState _state = new(NullLogger<MetadataState>.Instance);

    public SubscriptionsTests()
    {
        Apply(new RegisterBrokerCommand(new BrokerInfo(1, "h", 1, "h:2", "h:3", FeatureLevel.Spoken.Announce("v"), 1)));
        Apply(new SetFeatureLevelCommand(FeatureLevel.Deliveries));
        Apply(Topic("orders", partitions: 2));
        Apply(Topic("dead"));
    }

    private MetadataSnapshot Snapshot => _state.Snapshot;

    [Fact]
    public void Create_OfASubscription_TellsEveryPartitionAndSetsProducerIdsAside()
    {
        var nextId = Snapshot.NextProducerId;
        var created = Apply(Create("mails", starts: [7]));
        var subscription = Snapshot.Subscriptions["mails"];
        Assert.Equal((created.Index, nextId, Settings), (subscription.Id, subscription.ProducerIds, subscription.Settings));
        Assert.Equal((7, 0), (subscription.StartOf(Partition(0)), subscription.StartOf(Partition(1))));
        Assert.Equal(nextId + MetadataLimits.PartitionsPerTopicMax, Snapshot.NextProducerId);
        AssertKnown("orders", created.Index, "mails");
        AssertKnown("dead", Snapshot.Topics["dead"].CreatedAt);

        var second = Apply(Create("bills"));
        AssertKnown("orders", second.Index, "bills", "mails");
    }

    [Fact]
    public void Create_OfTheSameSubscriptionAgain_IsDoneOnlyForTheSameRequest()
    {
        Apply(Create("mails", creationId: 5));
        var before = Snapshot;
        Assert.True(Apply(Create("mails", creationId: 5)).IsOk);
        Assert.Equal(before, Snapshot with { Version = before.Version });
        AssertRefused(ErrorCode.SubscriptionAlreadyExists, Create("mails", creationId: 6), "already exists");
        Apply(Create("bills", creationId: 0));
        AssertRefused(ErrorCode.SubscriptionAlreadyExists, Create("bills", creationId: 0), "already exists");
    }

    [Fact]
    public void Create_WithTwoUnderscoresInTheDeadLetterTopic_WaitsForTheFeatureLevel()
    {
        Apply(Topic("__dead"));
        var command = Create("mails", settings: new() { DeadLetterTopic = "__dead" });
        AssertRefused(ErrorCode.InvalidArgument, command, "needs feature level 25");

        Apply(new SetFeatureLevelCommand(FeatureLevel.KafkaTools));

        Assert.True(Apply(command).IsOk);
    }

    [Fact]
    public void Create_OfWhatBreaksARule_IsRefusedInWords()
    {
        AssertRefused(ErrorCode.InvalidArgument, Create("a/b"), "its name must have 1 to 249 letters");
        AssertRefused(ErrorCode.InvalidArgument, Create("__mine"), "its name must have 1 to 249 letters");
        AssertRefused(ErrorCode.UnknownTopic, Create("mails", topic: "nothing"), "Topic 'nothing' does not exist");
        AssertRefused(
            ErrorCode.InvalidArgument, Create("mails", starts: [1, 2, 3]), "2 start offsets, each 0 or more; found 3");
        AssertRefused(ErrorCode.InvalidArgument, Create("mails", starts: [5, -1]), "the lowest is -1");
        AssertRefused(
            ErrorCode.InvalidArgument,
            Create("mails", settings: Settings with { LeaseMs = -1 }),
            "lease must be a duration from 0 to 12h");
        AssertRefused(
            ErrorCode.InvalidArgument,
            Create("mails", settings: Settings with { DeadLetterTopic = "orders" }),
            "its dead-letter topic must differ");
        AssertRefused(
            ErrorCode.UnknownTopic,
            Create("mails", settings: Settings with { DeadLetterTopic = "none.such" }),
            "dead-letter topic 'none.such' does not exist");
    }

    [Fact]
    public void Create_ToATopicOfTheBrokersOwn_IsRefused()
    {
        Apply(new CreateTopicCommand(InternalTopics.Groups, 1, 1, InternalTopics.CreationId, [[1]]));
        AssertRefused(ErrorCode.UnknownTopic, Create("mails", topic: InternalTopics.Groups), "does not exist");
    }

    [Fact]
    public void Create_OfMoreThanATopicMayHave_IsRefused()
    {
        for (var number = 0; number < MetadataLimits.EarlySubscriptionsPerTopicMax; number++)
        {
            Assert.True(Apply(Create($"s{number}")).IsOk);
        }

        AssertRefused(ErrorCode.TooManySubscriptions, Create("one.more"), "has 32 subscriptions; the limit is 32");
        Assert.True(Apply(Create("one.more", topic: "dead", settings: new SubscriptionSettings { FailuresMax = 0 })).IsOk);
    }

    [Theory]
    [InlineData("cleanup=compact", "cleanup=compact could delete unacknowledged records")]
    [InlineData("durability=memory", "durability=memory could lose acknowledgements")]
    public void Topic_ThatIsCompactedOrInMemoryOnly_HasNoSubscriptionsAndTakesNoDeadLetters(string setting, string expected)
    {
        var change = TopicConfigText.ParseChange([new(setting.Split('=')[0], setting.Split('=')[1])]);
        var config = change.ApplyTo(TopicConfig.Default);
        Apply(Topic("other") with { Config = config });
        AssertRefused(ErrorCode.InvalidArgument, Create("mails", topic: "other"), expected);
        AssertRefused(ErrorCode.InvalidArgument, Create("mails", settings: Settings with { DeadLetterTopic = "other" }), expected);

        // Nor does one that has them, or takes them, come to be so, be it by another topic of its name.
        Apply(Create("mails"));
        AssertRefused(ErrorCode.InvalidArgument, new AlterTopicCommand("orders", change) { IsWide = true }, expected);
        AssertRefused(ErrorCode.InvalidArgument, new AlterTopicCommand("dead", change) { IsWide = true }, expected);
        Apply(new DeleteTopicCommand("dead"));
        AssertRefused(ErrorCode.InvalidArgument, Topic("dead") with { Config = config }, "a subscription relies on it");
        Assert.True(Apply(Topic("dead")).IsOk);

        Apply(new DeleteSubscriptionCommand("mails"));
        Assert.True(Apply(new AlterTopicCommand("orders", change) { IsWide = true }).IsOk);
    }

    [Fact]
    public void Create_WhileTheTopicsDurabilityIsStillToChange_IsRefused()
    {
        Apply(Topic("other") with { Config = new TopicConfig { Durability = Durability.Memory } });
        var altered = Apply(
            new AlterTopicCommand("other", SettingChanges.OfTopic("durability=disk")) { IsWide = true });
        AssertRefused(ErrorCode.InvalidArgument, Create("mails", topic: "other"), "still changing to durability=disk");
        Apply(new ReachDurabilityCommand(Snapshot.Topics["other"].Partitions[0].Group, altered.Index));
        Assert.True(Apply(Create("mails", topic: "other")).IsOk);
    }

    [Fact]
    public void Alter_OfSettings_ChangesWhatItNames()
    {
        Apply(Create("mails"));
        var altered = Apply(
            new AlterSubscriptionCommand("mails", SettingChanges.OfSubscription("failures.max=9", "lease=1ms")));
        Assert.Equal(Settings with { FailuresMax = 9, LeaseMs = 1 }, Snapshot.Subscriptions["mails"].Settings);
        AssertKnown("orders", altered.Index, "mails");

        AssertRefused(ErrorCode.UnknownSubscription, new AlterSubscriptionCommand("bills", new()), "'bills' does not exist");
        AssertRefused(
            ErrorCode.InvalidArgument,
            new AlterSubscriptionCommand("mails", SettingChanges.OfSubscription("failures.max=1001")),
            "failures.max must be a whole number from 0 to 1000");
        AssertRefused(
            ErrorCode.InvalidArgument,
            new AlterSubscriptionCommand("mails", SettingChanges.OfSubscription("dead.letter.topic=orders")),
            "dead.letter.topic cannot be changed");
    }

    [Fact]
    public void Delete_OfASubscription_LeavesTheTopicAndTellsItsPartitions()
    {
        Apply(Create("mails"));
        Apply(Create("bills"));
        var deleted = Apply(new DeleteSubscriptionCommand("mails"));
        AssertKnown("orders", deleted.Index, "bills");
        AssertRefused(ErrorCode.UnknownSubscription, new DeleteSubscriptionCommand("mails"), "'mails' does not exist");

        // One of the same name is another.
        var again = Apply(Create("mails"));
        Assert.Equal(again.Index, Snapshot.Subscriptions["mails"].Id);
    }

    [Fact]
    public void DeleteTopic_WithSubscriptions_DeletesThemToo()
    {
        Apply(Create("mails"));
        Apply(Create("left", topic: "dead", settings: new SubscriptionSettings { FailuresMax = 0 }));
        Apply(new DeleteTopicCommand("orders"));
        Assert.Equal(["left"], Snapshot.Subscriptions.Keys);
    }

    [Fact]
    public void AddPartitions_ToATopicWithSubscriptions_TellsTheNewOnes()
    {
        Apply(Create("mails", starts: [7, 8]));
        var created = Snapshot.Version;
        var added = Apply(new AddPartitionsCommand("orders", 3, [[1]]));
        Assert.Equal(
            [created, created, added.Index], Snapshot.Topics["orders"].Partitions.Select(static partition => partition.SubscriptionsAt));
        Assert.All(
            Snapshot.Topics["orders"].Partitions, partition => Assert.Same(Snapshot.Subscriptions["mails"], Assert.Single(partition.Subscriptions)));
        Assert.Equal(0, Snapshot.Subscriptions["mails"].StartOf(Partition(2)));
    }

    [Fact]
    public void Capture_OfSubscriptions_ReadsBackAsOfItsEntry()
    {
        var without = MetadataSnapshotCodec.Encode(Snapshot);
        Apply(Create("mails", starts: [7]));
        Apply(new DeleteSubscriptionCommand("mails"));
        Assert.Equal(without.Length + 2, MetadataSnapshotCodec.Encode(Snapshot).Length); // A longer NextProducerId.

        Apply(Create("s", creationId: 9, starts: [7, 0]));
        var bytes = MetadataSnapshotCodec.Encode(Snapshot);
        Assert.EndsWith(
            "91" + "97" + "a173" + "a66f7264657273" + "07" + "09" + "cd2711" + "920700"
            + "97" + "cd7530" + "05" + "cd03e8" + "cdea60" + "ff" + "a464656164" + "00",
            Convert.ToHexStringLower(bytes.Span),
            StringComparison.Ordinal);
        _state.Skip(Snapshot.Version.Next);
        var decoded = MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(Snapshot));
        Assert.Equal(MetadataText.Of(Snapshot), MetadataText.Of(decoded));
        Assert.Equal(MetadataSnapshotCodec.Encode(Snapshot).ToArray(), MetadataSnapshotCodec.Encode(decoded).ToArray());
        Assert.All(decoded.ByGroup.Values, partition => Assert.Equal(Snapshot.Version, partition.SubscriptionsAt));
    }

    [Fact]
    public void Capture_OfASubscriptionThatSorts_ReadsBackWithItsFilter()
    {
        var settings = Settings with { IsByKey = true, IsWeighted = true, RoutingKeys = "orders.#", Filter = "a = 1", IsParking = true };
        Apply(Create("mails", settings: settings));
        var read = MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(Snapshot)).Subscriptions["mails"];
        Assert.Equal(settings, read.Settings);
        Assert.True(read.Filter!.IsRouted("orders.eu"));
        Assert.False(read.Filter.IsRouted("bills"));
    }

    [Fact]
    public void Alter_OfTheFilter_ChangesWhichRecordsMatch()
    {
        Apply(Create("mails"));
        Assert.Null(Snapshot.Subscriptions["mails"].Filter);
        Apply(new AlterSubscriptionCommand("mails", SettingChanges.OfSubscription("routing.keys=orders")));
        Assert.False(Snapshot.Subscriptions["mails"].Filter!.IsRouted("bills"));
        Apply(new AlterSubscriptionCommand("mails", SettingChanges.OfSubscription("routing.keys=none")));
        Assert.Null(Snapshot.Subscriptions["mails"].Filter);
        AssertRefused(
            ErrorCode.InvalidArgument,
            new AlterSubscriptionCommand("mails", SettingChanges.OfSubscription("filter=a")),
            "'mails' cannot be altered: filter must have =");
    }

    [Fact]
    public void Decode_OfSubscriptionsThatBreakARule_SaysWhich()
    {
        Apply(Create("mails"));
        var mails = Snapshot.Subscriptions["mails"];
        AssertNotRead(Snapshot.Subscriptions.Add("twice", mails), "'mails' to 'orders'");
        AssertNotRead(Snapshot.Subscriptions.SetItem("mails", mails with { Topic = "gone" }), "'mails' to 'gone'");

        void AssertNotRead(TrackedDictionary<string, SubscriptionInfo> subscriptions, string expected)
        {
            var bytes = MetadataSnapshotCodec.Encode(Snapshot with { Subscriptions = subscriptions });
            var error = Assert.Throws<InvalidDataException>(() => MetadataSnapshotCodec.Decode(bytes));
            Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Gate_BelowTheLevelOfQueues_KeepsAllThreeCommandsOut()
    {
        var earlier = Snapshot with { FeatureLevel = FeatureLevel.Queues - 1 };
        MetadataCommand[] commands = [Create("s"), new AlterSubscriptionCommand("s", new()), new DeleteSubscriptionCommand("s")];
        Assert.All(commands, command =>
        {
            Assert.Equal(ErrorCode.FeatureLevelTooLow, FeatureGate.Refuse(command, earlier)?.Error);
            Assert.Null(FeatureGate.Refuse(command, Snapshot));
        });
    }

    [Fact]
    public void Gate_BelowTheLevelOfDeliveries_KeepsTheirSettingsOut()
    {
        var earlier = Snapshot with { FeatureLevel = FeatureLevel.Deliveries - 1 };
        MetadataCommand[] commands =
        [
            Create("s", settings: Settings with { IsWeighted = true }),
            new AlterSubscriptionCommand("s", SettingChanges.OfSubscription("filter=none")),
        ];
        Assert.All(commands, command =>
        {
            var refused = FeatureGate.Refuse(command, earlier);
            Assert.Equal(ErrorCode.FeatureLevelTooLow, refused?.Error);
            Assert.Matches("the subscription setting (priority|filter) needs", refused?.Message);
            Assert.Null(FeatureGate.Refuse(command, Snapshot));
        });
        Assert.Null(FeatureGate.Refuse(Create("s"), earlier));
        Assert.Null(
            FeatureGate.Refuse(new AlterSubscriptionCommand("s", SettingChanges.OfSubscription("lease=1ms")), earlier));
    }

    [Fact]
    public void Gate_BelowTheLevelOfQueueControl_KeepsLimitsOfDepthOut()
    {
        var earlier = Snapshot with { FeatureLevel = FeatureLevel.QueueControl - 1 };
        var limits = new DepthLimits { Records = 1 };
        MetadataCommand[] commands =
        [
            Create("s", settings: Settings with { Depth = limits }),
            new AlterSubscriptionCommand("s", SettingChanges.OfSubscription("depth.records=1")),
            Topic("t") with { Config = new TopicConfig { Depth = limits } },
            Topic("t") with { Config = new TopicConfig { Cleanup = CleanupPolicy.Delete | CleanupPolicy.Acked } },
            new AlterTopicCommand("t", SettingChanges.OfTopic("depth.records=1")),
            new AlterTopicCommand("t", SettingChanges.OfTopic("cleanup=acked")),
        ];
        Assert.All(commands, command =>
        {
            Assert.Matches(
                @"setting (depth\.records|cleanup=acked) needs", FeatureGate.Refuse(command, earlier)?.Message);
            Assert.Null(FeatureGate.Refuse(command, Snapshot with { FeatureLevel = FeatureLevel.QueueControl }));
        });
    }

    private static CreateTopicCommand Topic(string name, int partitions = 1) =>
        new(name, partitions, 1, 0, [.. Enumerable.Repeat(ImmutableArray.Create(1), partitions)]);

    private static CreateSubscriptionCommand Create(
        string name, string topic = "orders", long creationId = 0, long[]? starts = null, SubscriptionSettings? settings = null) =>
        new(name, topic, creationId, [.. starts ?? []], settings ?? Settings);

    private PartitionInfo Partition(int number) => Snapshot.FindPartition("orders", number)!;

    private MetadataResult Apply(MetadataCommand command) =>
        _state.Apply(Snapshot.Version.Next, MetadataCommandCodec.Encode(command));

    private void AssertKnown(string topic, LogIndex asOf, params string[] names) => Assert.All(
        Snapshot.Topics[topic].Partitions,
        partition =>
        {
            Assert.Equal(names, partition.Subscriptions.Select(static subscription => subscription.Name));
            Assert.Equal(asOf, partition.SubscriptionsAt);
            Assert.Same(partition, Snapshot.ByGroup[partition.Group]);
        });

    private void AssertRefused(ErrorCode expected, MetadataCommand command, string words)
    {
        var before = Snapshot;
        var result = Apply(command);
        Assert.Equal((expected, true), (result.Error, result.Message.Contains(words, StringComparison.Ordinal)));
        Assert.Equal(before, Snapshot with { Version = before.Version });
    }
}
