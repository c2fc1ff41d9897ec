using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Control;

/// <summary>Topics that the source deletes for good.</summary>
[Trait("Category", "Sweep")]
public sealed class DeletedTopicTests(TwoSites sites)
{
    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Promote_TopicsDeletedBeforeAndDuringIt_KeepsThemAsOldCopies(LinkProtocol protocol)
    {
        await using var link = new TestLink(sites.Source, sites.Target, protocol);
        string[] topics = [await link.AddTopicAsync("a"), await link.AddTopicAsync("b"), await link.AddTopicAsync("c")];
        await link.StartAsync(topics);
        await DeleteAsync(link, topics[0]);
        await sites.Source.Native.Admin.DeleteTopicAsync(topics[1], Cancelled);

        var report = await link.PromoteAsync();

        Assert.Equal(topics[2], Assert.Single(report.Mirrors).Topic);
        foreach (var deleted in topics[..2])
        {
            var copy = Assert.Single(sites.Target.Snapshot.Topics.Values, one => one.Config.RetiredFrom == deleted);
            Assert.Equal(3, (await sites.Target.DumpAsync(copy.Name)).Length);
        }
    }

    [Fact]
    public async Task Link_AtTheLimitOfTopics_EvictsTheFirstDeleted_AndExpiresTheRest()
    {
        await using var target = new SmallSite();
        await target.InitializeAsync();
        await using var link = new TestLink(sites.Source, target, LinkProtocol.ClusterLog);
        string[] topics = [await link.AddTopicAsync("b"), await link.AddTopicAsync("a")];
        await link.StartAsync(topics);
        await DeleteAsync(link, topics[0]);
        await DeleteAsync(link, topics[1]);

        var live = await link.AddTopicAsync("live");
        await link.CatchUpAsync(live);
        Assert.Equal([topics[1], live], target.Snapshot.Topics.Keys.Order(StringComparer.Ordinal));

        await link.UntilAsync(static one => one.LagRecords == 0);
        target.Hosts[0].Options.Links.OldCopyRetention = TimeSpan.FromMilliseconds(1);
        await UntilAsync(() => target.Snapshot.Topics.Count == 1);
        await link.AssertSameAsync(live);
    }

    private async Task DeleteAsync(TestLink link, string topic)
    {
        await sites.Source.Native.Admin.DeleteTopicAsync(topic, Cancelled);
        await link.UntilAsync(topic, static mirror => mirror.StopReason == MirrorStopReason.SourceDeleted);
    }

    private sealed class SmallSite : Site
    {
        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
        {
            base.Configure(broker, client);
            broker.Topics.TopicsMax = 2;
        }
    }
}
