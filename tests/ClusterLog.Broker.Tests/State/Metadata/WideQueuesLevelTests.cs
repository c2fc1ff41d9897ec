using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Metadata;

/// <summary>Commands are judged by the level at their place in the log, as earlier versions have judged them.</summary>
public sealed class WideQueuesLevelTests
{
    private static readonly SubscriptionSettings Settings = new() { FailuresMax = 0 };

    private readonly MetadataState _state = new(NullLogger<MetadataState>.Instance);

    public WideQueuesLevelTests()
    {
        Apply(new RegisterBrokerCommand(new BrokerInfo(1, "h", 1, "h:2", "h:3", FeatureLevel.Spoken.Announce("v"), 1)));
        Apply(new SetFeatureLevelCommand(FeatureLevel.Reasons));
        Apply(Topic("orders"));
    }

    private MetadataSnapshot Restored => MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(_state.Snapshot));

    [Fact]
    public void Create_OfThe33rd_IsRefusedBelowTheLevel_AndThatOfThe1001stAtIt()
    {
        Assert.All(Enumerable.Range(0, 32), number => Assert.True(Subscribe($"s{number}").IsOk));
        Assert.EndsWith(
            "the limit is 32 until the cluster is at feature level 11.",
            Subscribe("early").Message,
            StringComparison.Ordinal);

        Raise();
        Assert.All(Enumerable.Range(32, 968), number => Assert.True(Subscribe($"s{number}").IsOk));
        Assert.Equal(ErrorCode.TooManySubscriptions, Subscribe("late").Error);
        Assert.Equal(ErrorCode.TooManySubscriptions, SubscribeToAll("late").Error);
        var partition = Restored.FindPartition("orders", 0)!;
        Assert.Equal(MetadataLimits.SubscriptionsPerTopicMax, partition.Subscriptions.Length);
        Assert.Null(partition.FindServed("early"));
        Assert.All(partition.Subscriptions, one => Assert.Same(one, partition.FindSubscription(one.Id)));
    }

    [Fact]
    public void Topic_ThatManyPatternsDescribe_IsCreatedAtTheLevel()
    {
        Raise();
        Assert.All(Enumerable.Range(0, 40), number => Assert.True(SubscribeToAll($"s{number}").IsOk));
        Assert.True(Apply(Topic("bills")).IsOk);
        Assert.Equal(40, Restored.Topics["bills"].Subscriptions.Length);
    }

    [Fact]
    public void DropOldest_OfATopic_IsNeitherProposedNorAppliedBelowTheLevel()
    {
        var config = TopicConfigText.Parse([new("depth.records", "5"), new("overflow", "drop-oldest")]);
        var change = SettingChanges.OfTopic("depth.records=5", "overflow=drop-oldest");
        MetadataCommand[] commands = [Topic("bills") with { Config = config }, new AlterTopicCommand("orders", change)];
        Assert.All(commands, command => Assert.Equal(ErrorCode.FeatureLevelTooLow, FeatureGate.Refuse(command, _state.Snapshot)?.Error));
        Assert.All(commands, command => Assert.Equal(ErrorCode.InvalidArgument, Apply(command).Error));

        Raise();
        Assert.All(commands, command => Assert.Null(FeatureGate.Refuse(command, _state.Snapshot)));
        Assert.All(commands, command => Assert.True(Apply(command).IsOk));
        Assert.All(Restored.Topics.Values, topic => Assert.Equal(config, topic.Config));
    }

    [Fact]
    public void Tokens_OfASubscriptionFromBeforeTheLevel_StayAsTheyWere()
    {
        Subscribe("early");
        Raise();
        Subscribe("late");
        Assert.Equal([false, true], Restored.Subscriptions.Values.Select(static one => one.HasTokensByGroup));
    }

    [Fact]
    public void Compaction_OfATopicThatMayHaveFreedRecords_IsRefused_AlsoByWayOfDelete()
    {
        Apply(Topic("bills"));
        Assert.All(["orders", "bills"], name => Assert.Equal(ErrorCode.None, Alter(name, CleanupPolicy.Delete | CleanupPolicy.Acked)));
        Assert.Equal(ErrorCode.None, Alter("bills", CleanupPolicy.Compact));

        Raise();
        Assert.Equal(ErrorCode.InvalidArgument, Alter("orders", CleanupPolicy.Compact));
        Assert.Equal(ErrorCode.None, Alter("orders", CleanupPolicy.Delete));
        Assert.True(Restored.Topics["orders"].Config.WasAcked);
        Assert.Equal(ErrorCode.InvalidArgument, Alter("orders", CleanupPolicy.Compact | CleanupPolicy.Delete));

        ErrorCode Alter(string name, CleanupPolicy cleanup) =>
            Apply(new AlterTopicCommand(name, new TopicConfigChange().With(TopicDescriptors.Cleanup, cleanup))).Error;
    }

    private static CreateTopicCommand Topic(string name) => new(name, 1, 1, 0, [[1]]);

    private void Raise() => Assert.True(Apply(new SetFeatureLevelCommand(FeatureLevel.WideQueues)).IsOk);

    private MetadataResult Subscribe(string name) => Apply(new CreateSubscriptionCommand(name, "orders", 0, [], Settings));

    private MetadataResult SubscribeToAll(string name) =>
        Apply(new CreatePatternSubscriptionCommand(name, "#", 0, SubscriptionInfo.NoStarts, Settings));

    private MetadataResult Apply(MetadataCommand command) =>
        _state.Apply(_state.Snapshot.Version.Next, MetadataCommandCodec.Encode(command));
}
