using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Naming;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Links.Tests.Metadata.LinkedMetadata;

namespace ClusterLog.Links.Tests.Metadata;

public sealed class RetireMirrorTests
{
    private const string Copy = "a._deleted-19700101T000100Z";

    private readonly LinkedMetadata _cluster = new(level: FeatureLevel.StreamLifecycle);

    [Fact]
    public void Retire_StoppedMirror_KeepsItsPartitionsAndDeletesNoMoreRecords()
    {
        var create = _cluster.Mirror("a", partitions: 2);
        var acked = CleanupPolicy.Delete | CleanupPolicy.Acked;
        var config = new TopicConfig { Cleanup = acked, RetentionMs = 1, HiddenRetentionMs = 1 };
        _cluster.Require(
            create with { Topic = create.Topic with { Config = config } },
            new CreateSubscriptionCommand("work", "a", 1, [], new() { FailuresMax = 0 }));
        var before = _cluster.Snapshot.Topics["a"];

        _cluster.Require(Stop("a", MirrorStopReason.SourceRecreated), Retire("a"));

        var copy = Assert.Single(_cluster.Snapshot.Topics.Values);
        Assert.Equal((Copy, before.Id, before.Partitions[1].Group), (copy.Name, copy.Id, copy.Partitions[1].Group));
        Assert.True(copy.Config is { HasRetention: false, HiddenRetentionMs: TopicConfig.Unlimited, WasAcked: true });
        Assert.Null(copy.Config.Refuse());
        Assert.Equal("a", RetirementRules.AclNameOf(_cluster.Snapshot, Copy));
        Assert.Equal(("", 0), (_cluster.States, _cluster.Snapshot.Subscriptions.Count));
    }

    [Fact]
    public void Retire_RepeatedOrTwiceInASecond_SparesTheOtherTopic()
    {
        _cluster.Require(_cluster.Mirror("a"), Stop("a", MirrorStopReason.SourceDeleted));
        var first = Retire("a");

        _cluster.Require(first, _cluster.Mirror("a"), Stop("a", MirrorStopReason.SourceDeleted), first);
        Assert.Equal("a:Stopped", _cluster.States);
        _cluster.Require(Retire("a"));

        Assert.Equal([Copy, "a._deleted-19700101T000101Z"], _cluster.Snapshot.Topics.Keys.Order());
    }

    [Fact]
    public void Retire_AfterAFailover_IsRefused()
    {
        _cluster.Require(_cluster.Mirror("a"), Stop("a", MirrorStopReason.SourceDeleted), Command(LinkAction.Failover));

        _cluster.AssertRefused(Retire("a"), ErrorCode.InvalidLinkState, "not a stopped mirror");
    }

    [Theory]
    [InlineData("shop._.a._deleted-14", "a._deleted-14 (vhost shop)")]
    [InlineData($"shop._.{Copy}", $"{Copy} (vhost shop)")]
    public void RetiredName_IsShownAndSelectedByItsFormerName(string stored, string shown)
    {
        var names = new NameTranslator(static _ => null);

        Assert.Equal((shown, stored), (names.Show(stored), names.Resolve(shown, null)));
        Assert.True(new LinkFilter(["shop._.a"], []).Matches(stored));
    }

    private RetireMirrorCommand Retire(string topic) => new(Id, topic, _cluster.Snapshot.Topics[topic].Id, 60);
}
