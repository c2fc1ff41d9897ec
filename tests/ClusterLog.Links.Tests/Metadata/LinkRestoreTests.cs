using System.Text;
using ClusterLog.Broker.Hosting.Recovery;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Features.Backups;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using static ClusterLog.Links.Tests.Metadata.LinkedMetadata;

namespace ClusterLog.Links.Tests.Metadata;

public sealed class LinkRestoreTests
{
    private readonly LinkedMetadata _source = new();
    private readonly LinkedMetadata _target = new(hasLink: false);

    public LinkRestoreTests()
    {
        _source.Require(_source.Mirror("a"), _source.Mirror("b"), _source.Mirror("c"));
        _source.Require(Stop("b", MirrorStopReason.SourceDeleted));
        _source.Require(Command(LinkAction.Promote) with { Topics = ["a"] });
        _source.Require(Command(LinkAction.Failover) with { Topics = ["c"] }, Finish("c", 0));
    }

    [Fact]
    public void Restore_OfAnUnencryptedBackup_PausesTheLinkAndNamesItsSecrets()
    {
        var (exported, omitted) = BackupSecrets.Remove(_source.Snapshot);
        var bytes = MetadataSnapshotCodec.Encode(exported);
        Assert.DoesNotContain("hunter2", Encoding.Latin1.GetString(bytes.Span), StringComparison.Ordinal);
        var plan = new RestorePlan(1, MetadataSnapshotCodec.Decode(bytes), exported.Topics.Keys.ToHashSet(), "", 0);

        var notes = Start(plan);
        _target.AssertRefused(Command(LinkAction.Failover), ErrorCode.TopicRestoring, "being restored");
        _target.Require(plan.Finish);

        Assert.Equal((1, "a:Copying b:Stopped c:Promoted"), (omitted, _target.States));
        Assert.True(_target.Link is { IsPaused: true, IsEnding: false, Secrets: null });
        Assert.Collection(
            notes,
            note => Assert.Contains("lacks the password of user 'ann'", note, StringComparison.Ordinal),
            note => Assert.Contains("is paused, with 2 read-only mirror topics", note, StringComparison.Ordinal),
            note => Assert.Contains("is not continued", note, StringComparison.Ordinal),
            note => Assert.Contains("b:1, which is not in", note, StringComparison.Ordinal));
        _target.Require(Command(LinkAction.Failover), Finish("a", 0));
    }

    [Fact]
    public void Restore_OfAFailoverThatHadBegun_CompletesIt()
    {
        _source.Require(Command(LinkAction.Failover));
        var plan = new RestorePlan(1, _source.Snapshot, _source.Link.Mirrors.Keys.ToHashSet(), "", 0);

        Assert.Empty(Start(plan));
        _target.Require(plan.Finish, Command(LinkAction.Resume));

        Assert.Equal(("a:Fencing b:Fencing c:Promoted", true), (_target.States, _target.Link.IsEnding));
    }

    [Fact]
    public void Restore_OfAnEncryptedBackup_KeepsTheSecrets()
    {
        var plan = new RestorePlan(1, _source.Snapshot, _source.Link.Mirrors.Keys.ToHashSet(), "", 0);

        Start(plan);

        Assert.Equal("hunter2", _target.Link.Secrets!.Password);
        var taken = Assert.Throws<BrokerException>(() => plan.RequireRoom(new LinkedMetadata().Snapshot));
        Assert.Equal(ErrorCode.LinkAlreadyExists, taken.Code);
    }

    [Fact]
    public void Restore_OfOneMirror_GivesAnOrdinaryTopic()
    {
        var notes = Start(new(1, _source.Snapshot, new HashSet<string> { "a" }, "a", 0));

        Assert.Empty(_target.Snapshot.Links);
        Assert.False(_target.Snapshot.Topics["a"].Config.IsMirror);
        Assert.Contains("is an ordinary topic", Assert.Single(notes), StringComparison.Ordinal);
    }

    [Fact]
    public void Recovery_FromALostMajority_KeepsLinks()
    {
        var before = _source.Snapshot;

        var after = RecoveredMetadata.Build(before, [1], 5, before.Version.Next, [], (_, _, _, offset) => offset);

        Assert.Same(before.Links, after.Links);
    }

    // One command at a time, as a restore that is interrupted and resumed after each.
    private string[] Start(RestorePlan plan)
    {
        while (plan.Pending(_target.Snapshot).FirstOrDefault() is { } command)
        {
            plan.RequireRoom(_target.Snapshot);
            _target.Require(command);
        }

        return [.. new RestoreOmissions(plan, _target.Snapshot) { LinkSources = "a" }.All().SkipLast(1)];
    }
}
