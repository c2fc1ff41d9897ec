using System.Text;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Features.Backups;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class ShareGroupMetadataTests
{
    private static readonly MetadataSnapshot Empty =
        Apply(MetadataSnapshot.Empty, new RegisterBrokerCommand(new BrokerInfo(1, "host", 1, "host:1", "", "", 1)))
            with { FeatureLevel = FeatureLevel.KafkaTools };

    [Fact]
    public void GroupSettings_CoverKafka43()
    {
        const string Names = "consumer.assignment.interval.ms consumer.heartbeat.interval.ms "
            + "consumer.session.timeout.ms share.assignment.interval.ms share.auto.offset.reset "
            + "share.delivery.count.limit share.heartbeat.interval.ms share.isolation.level "
            + "share.partition.max.record.locks share.record.lock.duration.ms share.renew.acknowledge.enable "
            + "share.session.timeout.ms streams.assignment.interval.ms streams.heartbeat.interval.ms "
            + "streams.initial.rebalance.delay.ms streams.num.standby.replicas streams.session.timeout.ms";

        var ofKafka = GroupSetting.All.Except([GroupSetting.ParentsFirst]);
        Assert.Equal(Names.Split(' '), ofKafka.Select(one => one.Name).Order(StringComparer.Ordinal));
        Assert.All(GroupSetting.All, one => Assert.Equal(one.Default, one.Normalize(one.Default)));
    }

    [Theory]
    [InlineData("by_duration:P2DT1H0.5S", 176_400_500)]
    [InlineData("by_duration:pt0s", 0)]
    [InlineData("by_duration:-PT1H", -1)]
    [InlineData("by_duration:P1M", -1)]
    [InlineData("by_duration:PT", -1)]
    [InlineData("by_duration:P99999999999999999999D", -1)]
    public void ParseDuration_TakesDaysAndTime(string text, double expectedMs) =>
        Assert.Equal(expectedMs, GroupSetting.ParseDuration(text)?.TotalMilliseconds ?? -1);

    [Theory]
    [InlineData(1)]
    public void GroupSettings_OfRandomInput_AreRefusedOrRoundTripAndMakeAValidSubscription(int seed)
    {
        var (random, settings, accepted) = (new Random(seed), GroupSettings.None, 0);
        string[] parts = ["", "1", "000", "999", "-", "\n", "=", "TRUE", "earliest", "by_duration:PT", "5M", "é"];
        for (var i = 0; i < 1_000; i++)
        {
            var name = GroupSetting.All[i % GroupSetting.All.Count].Name;
            var text = string.Concat(random.GetItems(parts, 2));
            var error = Record.Exception(() => settings = settings.With(name, text));
            accepted += error is null ? 1 : 0;

            Assert.True(error is null or BrokerException { Code: ErrorCode.InvalidArgument }, $"{error}");
            Assert.Equal(settings.Encode(), GroupSettings.Decode(settings.Encode()).Encode());
            var damaged = GroupSettings.Decode([.. settings.Encode(), .. Encoding.UTF8.GetBytes($"\n{name}={text}")]);
            Assert.Null(damaged.ToSubscription("g", "g", 32).Refuse());
        }

        Assert.InRange(accepted, 1, 999);
    }

    [Theory]
    [InlineData("billing", true, "billing")]
    [InlineData("billing", false, "billing.t")]
    [InlineData("shop.a b", true, "shop.a_b-")]
    [InlineData("__private", true, "share__private-")]
    [InlineData("q.redrive", true, "q.redrive.t")]
    [InlineData("shop", true, "shop-")]
    public void FreeNames_StartWithTheGroupsId_AndStayInItsTenant(string group, bool isOnlyTopic, string expected)
    {
        var snapshot = Empty with { Security = new() { Tenants = TenantTable.Empty.With(new("shop", "shop.")) } };

        var name = ShareSubscriptions.FreeNames(snapshot, group, "t", isOnlyTopic).First();

        Assert.Equal(expected, expected.EndsWith('-') ? name[..^8] : name);
    }

    [Fact]
    public void FreeNames_OfTheLongestIds_LeaveRoomForTheSuffixes() => Assert.True(TopicName.IsValid(
        ShareSubscriptions.FreeNames(Empty, new('g', 512), new('t', 249), true).First() + ".redrive"));

    [Fact]
    public void SecondSubscription_OfOneGroupAndTopic_IsRefused()
    {
        var settings = GroupSettings.None.ToSubscription("a g", "s", 32);
        var second = new CreateSubscriptionCommand("other", "t", 9, [], settings);

        Assert.Equal(ErrorCode.SubscriptionAlreadyExists, MetadataState.Apply(WithGroup(), second).Result.Error);
        Assert.Equal(FeatureLevel.KafkaTools, FeatureGate.Needed(second).Level);
    }

    [Fact]
    public void Restore_BringsBackTheGroupAndItsSettings()
    {
        var backup = MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(WithGroup()));
        var plan = new RestorePlan(1, backup, new HashSet<string> { "t", "s.dead" }, "", 0);

        var restored = plan.Pending(Empty).ToList().Aggregate(Empty, Apply);

        Assert.Equal("s", ShareSubscriptions.OwnedBy(restored, "a g").Single().Name);
        Assert.False(GroupSettings.Of(restored, "a g").AllowsRenew);
    }

    private static MetadataSnapshot WithGroup()
    {
        var settings = GroupSettings.None.With(GroupSetting.Renew.Name, "false");
        MetadataCommand[] commands =
        [
            new CreateTopicCommand("t", 1, 1, 5, []),
            new CreateTopicCommand("s.dead", 1, 1, 6, []),
            new CreateSubscriptionCommand("s", "t", 7, [], settings.ToSubscription("a g", "s", 32)),
            new AlterCatalogCommand(8, [CatalogChange.Put(new(GroupSettings.KeyOf("a g"), settings.Encode()))]),
        ];
        return commands.Aggregate(Empty, Apply);
    }

    private static MetadataSnapshot Apply(MetadataSnapshot before, MetadataCommand command)
    {
        command = command is CreateTopicCommand create ? create with { Placement = [[1]] } : command;
        var applied = MetadataState.Apply(before with { Version = before.Version.Next }, command);
        Assert.True(applied.Result.IsOk, applied.Result.Message);
        return applied.Snapshot;
    }
}
