using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using static ClusterLog.Links.Tests.Metadata.LinkedMetadata;

namespace ClusterLog.Links.Tests.Metadata;

public sealed class LinkRulesTests
{
    private readonly LinkedMetadata _cluster = new();

    [Fact]
    public void Promote_WholeLink_AdmitsProducersOnlyWhenEveryPartitionIsFenced()
    {
        _cluster.AssertRefused(Command(LinkAction.Promote), ErrorCode.InvalidLinkState, "no topics");
        _cluster.Require(_cluster.Mirror("a", 2), new BeginFencingCommand(Id, ["a", "unknown"]));
        Assert.Equal(("a:Copying", 3), (_cluster.States, _cluster.Snapshot.Topics["a"].ReplicaCount));

        _cluster.Require(Command(LinkAction.Promote), new GrowMirrorCommand(Id, "a", 3, []));
        _cluster.AssertRefused(Finish("a", 0, 1, 2), ErrorCode.InvalidLinkState, "not being fenced");

        _cluster.Require(
            new BeginFencingCommand(Id, ["a"]), Stop("a", MirrorStopReason.SourceDeleted), Command(LinkAction.Resume));
        Assert.Equal(("a:Fencing", true), (_cluster.States, _cluster.Link.IsEnding));
        _cluster.AssertRefused(_cluster.Mirror("b"), ErrorCode.InvalidLinkState, "as a whole");
        _cluster.AssertRefused(new GrowMirrorCommand(Id, "a", 4, []), ErrorCode.InvalidLinkState, "no longer copies");
        _cluster.AssertRefused(Finish("a", 0, 1), ErrorCode.InvalidLinkState, "each of its 3 partitions");
        _cluster.AssertRefused(Finish("a", 0, 1, 1), ErrorCode.InvalidLinkState, "each of its 3 partitions");
        _cluster.AssertRefused(Command(LinkAction.Delete), ErrorCode.InvalidLinkState, "promote or failover");

        _cluster.Require(Finish("a", 2, 0, 1));
        Assert.DoesNotContain(_cluster.Snapshot.ByGroup.Values, partition => partition.Config.IsMirror);
        Assert.Equal([0, 1, 2], _cluster.Link.Mirrors["a"].Fenced.Select(one => one.Partition));
        _cluster.Require(Command(LinkAction.Delete), new AddPartitionsCommand("a", 4, []));
        Assert.Empty(_cluster.Snapshot.Links);
    }

    [Fact]
    public void Failover_ThatLosesTheEndOfAParent_LowersItsSplits()
    {
        var splits = new TopicSplits([new(2, [3]), new(4, [9, ParentSplit.Pending])]);
        _cluster.Require(_cluster.Mirror("a"), new GrowMirrorCommand(Id, "a", 4, []) { Splits = splits });

        // Every partition is fenced at offset 5.
        _cluster.Require(Command(LinkAction.Failover), Finish("a", 0, 1, 2, 3));

        var lowered = new TopicSplits([new(2, [3]), new(4, [5, ParentSplit.Pending])]);
        Assert.Equal(lowered, _cluster.Snapshot.Topics["a"].Config.Splits);
    }

    [Fact]
    public void Resume_DuringAPromotion_CancelsIt()
    {
        _cluster.Require(_cluster.Mirror("a"), _cluster.Mirror("b"), Command(LinkAction.Promote));

        _cluster.Require(Command(LinkAction.Resume, "a"), new BeginFencingCommand(Id, ["a", "b"]));

        Assert.Equal(("a:Copying b:Fencing", false), (_cluster.States, _cluster.Link.IsEnding));
    }

    [Theory]
    [InlineData(MirrorStopReason.RecordsDeleted)]
    [InlineData(MirrorStopReason.TombstonesMissed)]
    public void Resume_AfterAGap_NeedsItAccepted(MirrorStopReason reason)
    {
        _cluster.Require(_cluster.Mirror("a"), _cluster.Mirror("b"));
        _cluster.Require(Stop("a", reason), Stop("b", MirrorStopReason.InvalidRecord), Command(LinkAction.Resume));
        Assert.Equal("a:Stopped b:Copying", _cluster.States);
        _cluster.AssertRefused(Command(LinkAction.Resume, "a"), ErrorCode.InvalidLinkState, "--accept-gap");

        _cluster.Require(Command(LinkAction.Resume) with { GapAcceptedAtMs = 99 });

        Assert.Equal("a:Copying b:Copying", _cluster.States);
        Assert.Equal([99L, 0L], _cluster.Link.Mirrors.Values.Select(one => one.GapAcceptedAtMs));
    }

    [Fact]
    public void Failover_WherePromoteIsRefused_Fences()
    {
        _cluster.Require(_cluster.Mirror("a"), _cluster.Mirror("b"), Stop("a", MirrorStopReason.SourceTruncated));
        _cluster.AssertRefused(Command(LinkAction.Promote), ErrorCode.InvalidLinkState, "or use failover");
        _cluster.Require(Command(LinkAction.Pause));
        _cluster.AssertRefused(Command(LinkAction.Promote, "b"), ErrorCode.InvalidLinkState, "is paused");
        _cluster.AssertRefused(Command(LinkAction.Failover, "a", "c"), ErrorCode.UnknownTopic, "no topic 'c'");

        _cluster.Require(Command(LinkAction.Failover), Finish("a", 0));

        Assert.Equal("a:Promoted b:Fencing", _cluster.States);
        Assert.True(_cluster.Link.Mirrors["a"] is { IsFailover: true, StopReason: MirrorStopReason.SourceTruncated });
    }

    [Fact]
    public void CreateMirror_AfterADeletion_CopiesAgainUnlessItWasPromoted()
    {
        _cluster.Require(_cluster.Mirror("a"), _cluster.Mirror("b"), new CreateTopicCommand("local", 1, 1, 5, []));
        _cluster.Require(Command(LinkAction.Failover, "b"), Finish("b", 0));

        _cluster.Require(new DeleteTopicCommand("a"), new DeleteTopicCommand("b"), _cluster.Mirror("a"));

        Assert.Equal("a:Copying b:Promoted", _cluster.States);
        _cluster.AssertRefused(_cluster.Mirror("b"), ErrorCode.InvalidLinkState, "already promoted");
        _cluster.AssertRefused(_cluster.Mirror("local"), ErrorCode.TopicAlreadyExists, "already exists");
        _cluster.AssertRefused(_cluster.Mirror("c") with { LinkId = Id + 1 }, ErrorCode.UnknownLink, "deleted");
    }

    [Fact]
    public void AlterTopic_OfAMirror_ChangesOnlyLocalSettings()
    {
        _cluster.Require(_cluster.Mirror("a"));
        _cluster.AssertRefused(Alter("retention.ms", "5"), ErrorCode.InvalidArgument, "link 'old' copies its settings");
        _cluster.AssertRefused(new AddPartitionsCommand("a", 2, []), ErrorCode.InvalidPartitionCount, "is a mirror");
        _cluster.Require(Alter("remote.storage", "true"), Alter("min.insync.replicas", "1"));
        _cluster.Require(new SetReplicaCountCommand("a", 1));

        _cluster.Require(new ConfigureMirrorCommand(Id, "a", new() { RetentionMs = 9, LocalRetentionMs = 1 }));

        var config = _cluster.Snapshot.Topics["a"].Config;
        Assert.True(config is { RetentionMs: 9, RemoteStorage: true, LocalRetentionMs: -1, MirrorLink: "old" });
        Assert.Equal("1", config.KafkaValues.Find("min.insync.replicas"));
        _cluster.AssertRefused(
            new ConfigureMirrorCommand(Id, "a", new() { Cleanup = CleanupPolicy.Compact }),
            ErrorCode.InvalidArgument,
            "cannot be combined");

        static AlterTopicCommand Alter(string name, string value) =>
            new("a", TopicConfigText.ParseChange([new(name, value)]));
    }

    [Fact]
    public void Alter_ThatCouldRevealASecret_NeedsItAgain()
    {
        LinkDefinition[] revealing =
        [
            Definition with { Bootstrap = ["a:1", "c:1"] },
            Definition with { UsesTls = false },
            Definition with { CaCertificates = "other" },
            Definition with { Mechanism = "PLAIN" },
            Definition with { User = "bob" },
            Definition with { Mechanism = "OAUTHBEARER", TokenUrl = "https://issuer/token" },
        ];
        Assert.All(revealing, one => _cluster.AssertRefused(Alter(1, one), ErrorCode.InvalidArgument, "the password"));
        var native = Definition with { Protocol = LinkProtocol.ClusterLog };
        _cluster.AssertRefused(Alter(1, native), ErrorCode.InvalidArgument, "fixed");

        var registry = Definition with { Bootstrap = ["b:1"], RegistryUrl = "http://r", RegistryUser = "reg" };
        _cluster.Require(Alter(1, registry) with { Secrets = new() { RegistryPassword = "r" } });
        _cluster.Require(Alter(2, registry with { BytesPerSecond = 5 }));
        Assert.Equal(new() { Password = "hunter2", RegistryPassword = "r" }, _cluster.Link.Secrets);
        _cluster.AssertRefused(
            Alter(3, registry with { RegistryUrl = "http://s" }), ErrorCode.InvalidArgument, "registry user");

        _cluster.Require(Alter(4, Definition with { User = "" }));
        Assert.Equal((3, new LinkSecrets()), (_cluster.Link.Revision, _cluster.Link.Secrets));

        _cluster.AssertRefused(Alter(5, Definition) with { NextRevision = 3 }, ErrorCode.InvalidLinkState, "altered");
        _cluster.Require(Alter(5, Definition with { User = "" }) with { NextRevision = 4 });

        static AlterLinkCommand Alter(long change, LinkDefinition definition) => new(Id, change, definition, new());
    }

    [Fact]
    public void Adopt_OfATopicThatChangedAfterItsClaim_IsRefused()
    {
        _cluster.Require(new CreateTopicCommand("a", 2, 0, 1, []));
        var adopt = new AdoptTopicCommand(Id, new("a", Guid.Empty), _cluster.Snapshot.Topics["a"].Id, 2, new());

        _cluster.AssertRefused(adopt with { PartitionCount = 1 }, ErrorCode.MetadataNotAvailable, "just changed");
        _cluster.AssertRefused(adopt with { TopicId = Guid.Empty }, ErrorCode.MetadataNotAvailable, "just changed");
        _cluster.Require(adopt);

        Assert.Equal("a:Copying", _cluster.States);
    }

    [Fact]
    public void RecordSource_OfAnotherCluster_IsRefusedWhileThereAreMirrors()
    {
        _cluster.Require(new RecordLinkSourceCommand(Id, "one"), _cluster.Mirror("a"));
        _cluster.AssertRefused(new RecordLinkSourceCommand(Id, "two"), ErrorCode.InvalidLinkState, "cluster two");

        _cluster.Require(new DeleteTopicCommand("a"), new RecordLinkSourceCommand(Id, "two"));

        Assert.Equal("two", _cluster.Link.SourceClusterId);
    }

    [Fact]
    public void Create_BeyondTheLimitsOrWithAUsedName_IsRefused()
    {
        _cluster.AssertRefused(new CreateLinkCommand(new(8, Definition)), ErrorCode.LinkAlreadyExists, "'old'");
        var huge = Definition with { Name = "huge", CaCertificates = new('x', LinkLimits.DefinitionCharsMax) };
        _cluster.AssertRefused(new CreateLinkCommand(new(8, huge)), ErrorCode.InvalidArgument, "characters");

        var snapshot = Enumerable.Range(1, LinkLimits.LinksMax).Aggregate(
            _cluster.Snapshot,
            (before, i) => LinkRules.Create(before, new(Id + i, Definition with { Name = $"l{i}" })).Snapshot);

        Assert.Equal(LinkLimits.LinksMax, snapshot.Links.Count);
    }
}
