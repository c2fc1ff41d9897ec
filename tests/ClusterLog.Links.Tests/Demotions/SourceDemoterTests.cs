using ClusterLog.Client;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Demotions;

[Trait("Category", "Sweep")]
public sealed class SourceDemoterTests(TwoSites sites)
{
    [Fact]
    public async Task Failover_SourceReturnsAfterTheStandbyRestarted_DemotesIt()
    {
        await using Site source = new(), target = new();
        await Task.WhenAll(source.InitializeAsync().AsTask(), target.InitializeAsync().AsTask());
        await using var link = new TestLink(source, target, LinkProtocol.ClusterLog);
        link.Definition = link.Definition with { FencesSource = true };
        var topic = await link.AddTopicAsync("orders");
        await link.StartAsync(topic);

        await source.KillAsync(1);
        Assert.Equal(SourceDemotion.Pending, (await link.FailoverAsync()).Mirrors[0].SourceDemotion);
        await target.KillAsync(1);
        await target.StartAsync(1);
        await source.StartAsync(1);

        await link.UntilAsync(topic, static one => one.SourceDemotion == SourceDemotion.Done);
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => source.ProduceAsync(topic));
        Assert.Contains($"link '{link.Name}' failed it over", error.Message, StringComparison.Ordinal);
        Assert.Empty(target.Faults);
    }

    [Fact]
    public async Task Failover_SparesEarlierDrillsUndoneDemotionsAndRecreatedTopics()
    {
        var admin = sites.Source.Native.Admin;
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.ClusterLog);
        var drill = await link.AddTopicAsync("drill");
        var undone = await link.AddTopicAsync("undone");
        var recreated = await link.AddTopicAsync("recreated");
        await link.StartAsync(drill, undone, recreated);
        await link.FailoverAsync(drill);
        await link.Admin.AlterAsync(link.Definition with { FencesSource = true }, null, Cancelled);
        await link.PromoteAsync(undone);
        await link.UntilAsync(undone, static one => one.SourceDemotion == SourceDemotion.Done);
        await admin.UndoDemotionAsync(undone, Cancelled);
        await link.Admin.PauseAsync(link.Name, Cancelled);
        await admin.DeleteTopicAsync(recreated, Cancelled);
        await link.AddTopicAsync("recreated");

        await link.FailoverAsync(recreated);

        await link.UntilAsync(recreated, static one => one.SourceDemotion == SourceDemotion.Spared);
        Assert.All([drill, undone, recreated], one => Assert.False(sites.Source.Snapshot.Topics[one].Config.IsDemoted));
    }

    [Fact]
    public async Task Alter_ByAClientThatKnowsNoFencing_KeepsIt()
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.ClusterLog);
        var plain = link.Definition;
        link.Definition = plain with { FencesSource = true };
        await link.StartAsync();

        await sites.Target.Native.Access.CallAnyOnceAsync<AlterLinkRequest, AlterLinkResponse>(
            new(1, plain, new(), TimeoutMs: 0), Cancelled);
        Assert.True(sites.Target.Snapshot.Links[link.Name] is { Revision: 1, Definition.FencesSource: true });

        await link.Admin.AlterAsync(plain, null, Cancelled);
        Assert.False(sites.Target.Snapshot.Links[link.Name].Definition.FencesSource);
    }
}
