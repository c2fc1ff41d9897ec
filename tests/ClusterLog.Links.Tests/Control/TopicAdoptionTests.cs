using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Links.Local;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Routing;
using static ClusterLog.Kafka.Tests.KafkaCluster;
using static ClusterLog.Links.Tests.Queues.QueueScene;

namespace ClusterLog.Links.Tests.Control;

public sealed class TopicAdoptionTests(TwoSites sites)
{
    private Admin Source => sites.Source.Native.Admin;

    private Admin Target => sites.Target.Native.Admin;

    [Fact]
    public async Task Link_UnusedLocalTopic_BecomesItsMirrorUnlessItHasMorePartitions()
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.Kafka);
        var (fewer, more) = (await link.AddTopicAsync("fewer", partitions: 2), await link.AddTopicAsync("more"));
        await Target.CreateTopicAsync(fewer, new() { Partitions = 1, Config = Settings("retention.time=1s") }, Token);
        await Target.CreateTopicAsync(more, 2, cancellationToken: Token);
        var id = sites.Target.Snapshot.Topics[fewer].Id;

        var check = await link.Admin.CheckAsync(link.Definition, null, Token);
        await link.StartAsync(fewer);

        Assert.Contains(check, one => (one.Severity, one.Name) == (FindingSeverity.Warning, fewer));
        var refusal = Assert.Single(check, static one => one.Severity == FindingSeverity.Error);
        Assert.Equal(more, refusal.Name);
        await link.UntilAsync(one => one.Findings.Contains(refusal));
        await link.AssertSameAsync(fewer);
        var mirror = sites.Target.Snapshot.Topics[fewer];
        Assert.Equal(id, mirror.Id);
        Assert.Equal(sites.Source.Snapshot.Topics[fewer].Config.RetentionMs, mirror.Config.RetentionMs);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(4)]
    public async Task Link_OfAGrownTopic_GivesTheUnusedLocalTopicItsSplits(int localPartitions)
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.ClusterLog);
        var name = await link.AddTopicAsync("grown");
        await Source.GrowTopicAsync(name, 4, cancellationToken: Token);
        await sites.Source.ProduceAsync(name, partitions: 4);
        await Target.CreateTopicAsync(name, localPartitions, cancellationToken: Token);
        var id = sites.Target.Snapshot.Topics[name].Id;

        await link.StartAsync(name);

        await link.AssertSameAsync(name);
        var mirror = sites.Target.Snapshot.Topics[name];
        Assert.Equal(id, mirror.Id);
        Assert.Equal(new ParentSplit(0, 3), mirror.Config.Splits?.ParentOf(3));
    }

    [Fact]
    public async Task Adoption_ThatRacesWithAProducer_KeepsItsRecordAndStopsTheTopic()
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.ClusterLog);
        var (services, name) = (sites.Target.Services[1], await link.AddTopicAsync("raced"));
        link.Definition = link.Definition with { ExcludedTopics = [name] };
        await Target.CreateTopicAsync(name, 1, cancellationToken: Token);
        await link.StartAsync();
        var (local, source) = (sites.Target.Snapshot.Topics[name], sites.Source.Snapshot.Topics[name]);

        await new LocalLeaders(services).ClaimAsync(local, Token);
        await sites.Target.ProduceAsync(name);
        var records = await sites.Target.DumpAsync(name);
        var adopt = new AdoptTopicCommand(
            sites.Target.Snapshot.Links[link.Name].Id, new(name, source.Id), local.Id, 1, source.Config);
        await services.MetadataService.CommitAsync(adopt, Patience, Token);

        await link.UntilAsync(name, static mirror => mirror.StopReason == MirrorStopReason.WrittenHere);
        await link.FailoverAsync();
        Assert.Equal(Assert.Single(records), Assert.Single(await sites.Target.DumpAsync(name)));
    }

    [Fact]
    public async Task Link_QueueDeclaredOnBothSites_FollowsTheSourceWhileAWorkerWaits()
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.ClusterLog);
        var name = link.Prefix;
        var binding = new BindingDefinition($"{name}-x", name);
        foreach (var site in new[] { Target, Source })
        {
            await site.Queues.CreateAsync(name, new(), Token);
            await site.Routes.CreateAsync(new ExchangeDefinition($"{name}-x", "fanout"), Token);
            await site.Routes.CreateAsync(binding, Token);
        }

        await using var worker = sites.Target.Native.OpenWorker(name);
        var received = ReceiveAsync(worker, 1);
        await sites.Source.ProduceAsync(name);
        await link.StartAsync(name);
        await UntilAsync(() =>
            sites.Target.Snapshot.Links[link.Name].Definitions.ContainsKey(DefinitionHash.OfName(binding.Key)));
        await Source.AlterSubscriptionAsync(name, Settings("lease=7s"), Token);
        await Source.Routes.DeleteAsync(binding, Token);
        await link.PromoteAsync();

        Assert.Single(await received);
        Assert.Equal(7_000, sites.Target.Snapshot.Subscriptions[name].Settings.LeaseMs);
        Assert.Null(sites.Target.Snapshot.Catalog.Find(binding.Key));
    }
}
