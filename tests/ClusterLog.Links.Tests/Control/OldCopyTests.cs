using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Control;

/// <summary>Topics that the source deletes and creates again.</summary>
public sealed class OldCopyTests(TwoSites sites)
{
    private Admin There => sites.Source.Native.Admin;

    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Failover_AfterARecreation_HasTheNewTopicAndKeepsTheOldRecords(LinkProtocol protocol)
    {
        var (target, here) = (sites.Target, sites.Target.Native.Admin);
        await using var link = new TestLink(sites.Source, target, protocol);
        var topic = await link.AddTopicAsync("t", partitions: 2);
        await sites.Source.CommitAsync(link.Prefix, topic, 3);
        await link.StartAsync(topic);
        await UntilAsync(async () => await target.CommittedAsync(link.Prefix, topic) == 3);
        var records = await target.DumpAsync(topic);

        await RecreateAsync(link, target, topic);
        await link.CatchUpAsync(topic);
        var copy = Assert.Single(CopiesOf(target, topic)).Name;
        await link.UntilAsync(one => one.Findings.Any(found => found.Message.EndsWith(copy, StringComparison.Ordinal)));
        var report = await link.FailoverAsync();

        Assert.Equal((topic, 0), (Assert.Single(report.Mirrors).Topic, report.LagRecords));
        await link.AssertSameAsync(topic);
        Assert.Null(await target.CommittedAsync(link.Prefix, topic));
        await here.CreateSubscriptionAsync(link.Prefix, copy, null, Cancelled);
        await here.DeleteSubscriptionAsync(link.Prefix, Cancelled);
        var kept = await target.DumpAsync(copy);
        Assert.Equal(records, kept.Select(line => line.Replace(copy, topic, StringComparison.Ordinal)));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Link_AtTheLimitOfOldCopies_KeepsTheOldestAndTheNewest()
    {
        await using var target = new Site();
        await target.InitializeAsync();
        await using var link = new TestLink(sites.Source, target, LinkProtocol.ClusterLog);
        var topic = await link.AddTopicAsync("t");
        await link.StartAsync(topic);
        for (var i = 0; i < LinkLimits.OldCopiesMax; i++)
        {
            await RecreateAsync(link, target, topic);
        }

        var before = CopiesOf(target, topic).OrderBy(static one => one.CreatedAt.Value).Select(static one => one.Name)
            .ToList();
        await RecreateAsync(link, target, topic);
        await UntilAsync(() => CopiesOf(target, topic).Count == LinkLimits.OldCopiesMax);

        Assert.Equal([before[5]], before.Except(CopiesOf(target, topic).Select(static one => one.Name)));
        Assert.Equal(3, (await target.DumpAsync(before[0])).Length);

        var settings = target.Hosts[0].Options.Links;
        settings.OldCopyRetention = TimeSpan.FromMilliseconds(1);
        await UntilAsync(() => CopiesOf(target, topic).Count == 0);
        await link.AssertSameAsync(topic);
    }

    private static List<TopicInfo> CopiesOf(Site site, string topic) =>
        [.. site.Snapshot.Topics.Values.Where(one => one.Config.RetiredFrom == topic)];

    private async Task RecreateAsync(TestLink link, Site target, string topic)
    {
        await target.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.StreamLifecycle, Cancelled);
        await There.DeleteTopicAsync(topic, Cancelled);
        await link.AddTopicAsync("t", records: 5);
        var id = sites.Source.Snapshot.Topics[topic].Id;
        await UntilAsync(() => target.Snapshot.Links[link.Name].Mirrors.GetValueOrDefault(topic)?.SourceTopicId == id);
    }
}
