using ClusterLog.Broker.State.Metadata;
using ClusterLog.Features.Backups;
using ClusterLog.Links.Tests.Metadata;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Links.Tests.Metadata.LinkedMetadata;

namespace ClusterLog.Links.Tests.Demotions;

public sealed class DemotionRulesTests
{
    private readonly LinkedMetadata _site = new(level: FeatureLevel.Failover);

    public DemotionRulesTests() => _site.Require(_site.Mirror("a"), Command(LinkAction.Failover), Finish("a", 0));

    [Fact]
    public void Alter_AfterTheWholeFailover_StartsAndCancelsTheDemotionButNeverRepeatsIt()
    {
        Assert.Equal(SourceDemotion.Pending, After(Fence(1, true)));
        Assert.Equal(SourceDemotion.None, After(Fence(2, false)));
        _site.Require(Fence(3, true), new RecordDemotionCommand(Id, "a", SourceDemotion.Done));
        Assert.Equal(SourceDemotion.Done, After(new RecordDemotionCommand(Id, "a", SourceDemotion.Refused)));
        Assert.Equal(SourceDemotion.Done, After(Fence(4, false), Fence(5, true)));

        SourceDemotion After(params MetadataCommand[] commands)
        {
            _site.Require(commands);
            return _site.Link.Mirrors["a"].SourceDemotion;
        }
    }

    [Fact]
    public void Definition_OnlyWithFencing_NeedsItsFeatureLevel()
    {
        MetadataCommand[] commands =
            [Fence(1, false), Fence(1, true), new CreateLinkCommand(new(Id, Fence(1, true).Definition))];

        Assert.Equal(
            [FeatureLevel.Links, FeatureLevel.Failover, FeatureLevel.Failover],
            commands.Select(static command => FeatureGate.Needed(command).Level));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("a", false)]
    public void Restore_KeepsADemotionOnlyWithTheWholeCluster_AndFencesNoSource(string newName, bool isDemoted)
    {
        _site.Require(Fence(1, true), new DemoteTopicCommand("a", "moved", NowMs: 0));
        var target = new LinkedMetadata(hasLink: false, FeatureLevel.Failover);
        var plan = new RestorePlan(1, _site.Snapshot, new HashSet<string> { "a" }, newName, 0);

        target.Require([.. plan.Pending(target.Snapshot)]);

        Assert.Equal(isDemoted, target.Snapshot.Topics["a"].Config.IsDemoted);
        Assert.DoesNotContain(
            target.Snapshot.Links.Values,
            static link => link.Definition.FencesSource || link.Mirrors["a"].AwaitsDemotion);
    }

    private static AlterLinkCommand Fence(long change, bool isOn) =>
        new(Id, change, Definition with { FencesSource = isOn }, new());
}
