using ClusterLog.Links.Tests.Queues;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Schemas;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Checking;

/// <summary>The last check before a source is turned off.</summary>
[Trait("Category", "Sweep")]
public sealed class EndedLinkCheckTests(TwoSites sites)
{
    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Check_SourceChangedAfterThePromotion_NamesEachChange(LinkProtocol protocol)
    {
        await using var link = new TestLink(sites.Source, sites.Target, protocol);
        var admin = sites.Source.Native.Admin;
        var again = await link.AddTopicAsync("again");
        var grown = await link.AddTopicAsync("grown");
        var gone = await link.AddTopicAsync("gone");
        await sites.Source.CommitAsync(link.Prefix, grown, 1);
        await link.StartAsync(again, grown, gone);
        await link.PromoteAsync();
        var clean = await link.Admin.CheckAsync(link.Name, Cancelled);
        Assert.DoesNotContain(clean, one => one.Kind == "topic" || one.Name == link.Prefix);
        Assert.DoesNotContain(clean, static one => one.Message.StartsWith("The link copies", StringComparison.Ordinal));

        await admin.DeleteTopicAsync(gone, Cancelled);
        await admin.DeleteTopicAsync(again, Cancelled);
        await link.AddTopicAsync("again", records: 1);
        var added = await link.AddTopicAsync("new", records: 50);
        var empty = await link.AddTopicAsync("empty", records: 0);
        await admin.ResizeTopicAsync(grown, 2, cancellationToken: Cancelled);
        await sites.Source.CommitAsync(link.Prefix, grown, 2);
        await sites.Source.CommitAsync($"{link.Prefix}-new", grown, 0);
        var findings = await link.Admin.CheckAsync(link.Name, Cancelled);

        AssertFound(findings, FindingSeverity.Error, again, "re-created");
        AssertFound(findings, FindingSeverity.Error, added, "up to 50 records");
        AssertFound(findings, FindingSeverity.Warning, empty, "no records");
        AssertFound(findings, FindingSeverity.Warning, gone, "not checked");
        AssertFound(findings, FindingSeverity.Warning, grown, "2 partitions at the source");
        AssertFound(findings, FindingSeverity.Warning, link.Prefix, $"offset 2 of {grown}/0 at the source, and 1 here");
        AssertFound(findings, FindingSeverity.Warning, $"{link.Prefix}-new", "and none here");
    }

    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Check_TransactionAfterThePromotion_CountsUntilItIsAborted(LinkProtocol protocol)
    {
        await using var link = new TestLink(sites.Source, sites.Target, protocol);
        var topic = await link.AddTopicAsync("orders");
        await link.StartAsync(topic);
        await link.PromoteAsync();
        using var producer = sites.Source.Producer($"transactional.id={topic}", "transaction.timeout.ms=600000");
        producer.InitTransactions(Patience);
        producer.BeginTransaction();
        await producer.ProduceAsync(topic, new() { Value = "open" }, Cancelled);
        AssertFound(await link.Admin.CheckAsync(link.Name, Cancelled), FindingSeverity.Error, topic, "still open");

        producer.AbortTransaction(Patience);
        await UntilAsync(async () => (await link.Admin.CheckAsync(link.Name, Cancelled)).All(f => f.Kind != "topic"));

        await sites.Source.ProduceAsync(topic);
        AssertFound(await link.Admin.CheckAsync(link.Name, Cancelled), FindingSeverity.Error, topic, "offsets 5 to 5");
    }

    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Check_ClientsAtTheSource_BecomeWarningsWithThePromotion(LinkProtocol protocol)
    {
        await using var link = new TestLink(sites.Source, sites.Target, protocol);
        var topic = await link.AddTopicAsync("orders");
        var unlinked = NewName();
        using var consumer = sites.Source.Consumer($"group.id={unlinked}", "client.id=billing");
        consumer.Subscribe(topic);
        Assert.NotNull(consumer.Consume(Patience));
        await link.StartAsync(topic);
        await sites.Source.ProduceAsync(topic);
        var member = $"group '{unlinked}' with 1 member, including 'billing'";

        var before = await link.Admin.CheckAsync(link.Name, Cancelled);
        await link.PromoteAsync();

        AssertFound(before, FindingSeverity.Info, topic, member);
        AssertFound(before, FindingSeverity.Info, topic, "used by producer");
        Assert.DoesNotContain(before, static one => one.Message.Contains("clusterlog-link", StringComparison.Ordinal));
        AssertFound(await link.Admin.CheckAsync(link.Name, Cancelled), FindingSeverity.Warning, topic, member);
    }

    [Fact]
    public async Task Check_AfterAFailover_NamesQueuesWorkersAndSchemas_ButNoCopiedRoute()
    {
        await using var source = new Site();
        await using var target = new Site();
        await Task.WhenAll(source.InitializeAsync().AsTask(), target.InitializeAsync().AsTask());
        var scene = new QueueScene(source, target);
        var links = scene.Target.Admin.Links;
        await scene.CreateQueueAsync("");
        await scene.CreateQueueAsync("-other");
        await scene.Source.Admin.Routes.CreateAsync(new ExchangeDefinition("events", "fanout"), Cancelled);
        await scene.Source.Admin.Routes.CreateAsync(new BindingDefinition("events", scene.Name), Cancelled);
        await scene.ProduceAsync(scene.Record("a"), scene.Record("b"));
        await scene.LinkAsync(scene.Definition with { Topics = ["*"], CopiesSchemas = true });
        await scene.PromoteAsync(scene.Name);
        Assert.DoesNotContain(await links.CheckAsync(scene.Name, Cancelled), IsProblem);
        await scene.FailOverAsync();
        Assert.DoesNotContain(await links.CheckAsync(scene.Name, Cancelled), IsProblem);

        await using var worker = scene.Source.OpenWorker(scene.Name);
        await worker.AckAsync(await QueueScene.ReceiveAsync(worker, 1), Cancelled);
        await scene.CreateQueueAsync("-new");
        await scene.Source.Admin.Schemas.RegisterAsync(
            "late", new(SchemaFormat.Avro, "\"int\""), cancellationToken: Cancelled);
        var findings = await links.CheckAsync(scene.Name, Cancelled);

        AssertFound(findings, FindingSeverity.Warning, scene.Name, "offset 1 at the source, and at 0 here");
        AssertFound(findings, FindingSeverity.Warning, scene.Name, "still used by worker");
        AssertFound(findings, FindingSeverity.Warning, $"{scene.Name}-new", "subscription exists only at the source");
        AssertFound(findings, FindingSeverity.Warning, "late", "Version 1 exists only at the source");

        static bool IsProblem(LinkFinding one) => one is { Severity: not FindingSeverity.Info, Kind: not "client" };
    }

    private static void AssertFound(IEnumerable<LinkFinding> all, FindingSeverity severity, string name, string text) =>
        Assert.Contains(
            all.Where(one => one.Name == name),
            one => one.Severity == severity && one.Message.Contains(text, StringComparison.Ordinal));
}
