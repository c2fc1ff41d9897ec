using ClusterLog.Client.Hosting;
using ClusterLog.Client.Provisioning;
using ClusterLog.Client.Provisioning.Declarations;
using ClusterLog.Client.Provisioning.Exporting;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.Client.Testing.Tests.Provisioning;

public sealed class ApplyTests : IAsyncLifetime
{
    internal const string Everything =
        """
        queues:
          - {name: billing, topic: orders, settings: {lease: 120s, failures.max: 3}}
          - {name: emails, partitions: 2, settings: {dead.letter.topic: failed, failures.max: 0}}
          - failed
          - name: "order events/é"
            vhost: shop
            protocol: amqp
            arguments: {x-message-ttl: 60000, x-dead-letter-exchange: events}
          - name: jobs.fifo
            protocol: sqs
            attributes:
              VisibilityTimeout: 45
              RedrivePolicy: {deadLetterTargetArn: "arn:aws:sqs:us-east-1:0:dead.fifo", maxReceiveCount: 2}
          - {name: dead.fifo, protocol: sqs, tags: {team: a}}
        topics:
          - {name: orders, partitions: 2, replicas: 1, settings: {retention.ms: 86400000}}
        exchanges: [{name: events, type: headers, vhost: shop}]
        bindings: [{exchange: events, queue: "order events/é", vhost: shop, arguments: {a: 1, b: "1"}}]
        snsTopics: [{name: news.fifo, attributes: {DisplayName: News}}]
        snsSubscriptions: [{topic: news.fifo, queue: jobs.fifo, attributes: {FilterPolicy: {kind: [a]}}}]
        roles: [{name: readers, users: [ann, bob]}]
        acls: [{principal: "Role:readers", topic: "orders*", allow: [read, write], deny: delete}]
        quotas: [{user: ann, produceBytes: 1MiB}]
        """;

    private TestCluster _cluster = null!;
    private ClusterLogClient _client = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(null, Token);
        _client = _cluster.CreateClient();
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Apply_FromThreeCallersAtOnce_GivesWhatAnExportReproduces()
    {
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => ApplyAsync(Everything)));
        Assert.Empty(await ApplyAsync(Everything));
        var export = await AssertRoundTripAsync();
        string[] expected =
            ["lease: 2m", "retention.time: 1d", "x-message-ttl: 60000", "users: [ann, bob]", "b: \"1\""];
        Assert.All(expected, text => Assert.Contains(text, export));
        Assert.DoesNotMatch("_dlx|billing.dead", export);

        var changed = Everything.Replace(": 45", ": 50").Replace("News", "Old").Replace("ions: 2, r", "ions: 3, r");
        Assert.Equal(
            ["update topic orders", "update queue jobs.fifo", "update sns-topic news.fifo"], await ApplyAsync(changed));
        Assert.Empty(await ApplyAsync(changed));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Category", "Sweep")]
    public async Task Export_RandomQueues_AreReproduced(int seed)
    {
        string[] settings =
        [
            "lease: 90s", "order: key", "ttl: 48h", "depth.bytes: 1048576", "filter: \"a = 'x'\"", "backoff: default",
            "routing.keys: [\"*.a\", \"#\"]", "dead.letter.topic: letters", "failures.max: 0",
        ];
        string[] kinds = ["", "topic: t, ", "protocol: amqp, ", "protocol: sqs, ", "vhost: a b, "];
        var random = new Random(seed);
        var queues = kinds.Select((kind, i) =>
            $"- {{name: q{i}, {kind}settings: {{{string.Join(", ", random.GetItems(settings, 4).Distinct())}}}}}\n");
        var text = "topics: [t]\nqueues:\n" + string.Concat(queues);
        await ApplyAsync(text);
        await AssertRoundTripAsync(text);
    }

    [Fact]
    public async Task Apply_AfterAGrowth_TakesItsCountsAsMinimumsAndKeepsTheScope()
    {
        const string Declared = """
            topics: [{name: a, partitions: 1, settings: {cleanup: compact, ordered.growth: true}}]
            queues: [{name: q, partitions: 1}]
            """;
        await ApplyAsync(Declared);
        await Task.WhenAll(
            _client.Admin.GrowTopicAsync("a", 2, cancellationToken: Token),
            _client.Admin.GrowTopicAsync("q", 2, cancellationToken: Token));

        Assert.Empty(await ApplyAsync(Declared));

        var topic = await _client.Admin.DescribeTopicAsync("a", Token);
        Assert.Equal((2, "topic"), (topic.Partitions.Count, topic.Config.ToDictionary()["compaction.scope"]));
        await AssertRoundTripAsync(Declared);
    }

    [Fact]
    public async Task Apply_WithMistakes_ReportsAllAndChangesNothing()
    {
        await ApplyAsync("topics: [{name: a, partitions: 2}]");
        var error = await Assert.ThrowsAsync<DefinitionException>(() => ApplyAsync(
            """
            topics:
              - name: a
                partitions: 0
              - name: b
                replicas: 9
                settings:
                  retention.tme: 1d
                  cleanup: never
              - {name: c, colour: red}
            queues: [{name: q, topic: d}]
            """));
        Assert.Equal([3, 5, 7, 8, 9, 10], error.Errors.Select(static one => one.Line));
        Assert.Contains("did you mean 'retention.time'?", error.Message);
        Assert.Single(await _client.Admin.ListTopicsAsync(Token));
    }

    [Fact]
    public async Task Apply_WithPrune_KeepsWhatIsAutomaticUsedOrInOtherSections()
    {
        await ApplyAsync(Everything + "\n---\ntopics: [old]");
        await using var temporary = await _client.Admin.Queues.CreateTemporaryAsync("reply", null, Token);
        const string Less = "topics: []\nqueues: [emails, {name: billing, topic: orders}]\nquotas: []";
        Assert.Empty(await ApplyAsync(Less));
        Assert.Equal(
            [
                "delete queue dead.fifo", "delete queue jobs.fifo", "delete queue order events/é (vhost shop)",
                "delete topic old", "delete quota ann",
            ],
            await ApplyAsync(Less, prune: ""));
        Assert.Empty(await ApplyAsync(Less, prune: ""));
    }

    [Fact]
    public async Task Apply_WithPrune_KeepsFallbackTargetsAndKafkaToolState()
    {
        const string Sources = """
            queues:
              - {name: a, protocol: amqp, arguments: {x-dead-letter-exchange: "", x-dead-letter-routing-key: direct}}
              - {name: b, protocol: amqp, arguments: {x-dead-letter-exchange: dlx}}
            exchanges: [{name: events, alternateExchange: other}]
            topics: []
            """;
        await ApplyAsync(Sources + """

            ---
            queues: [{name: direct, protocol: amqp}, {name: bound, protocol: amqp}, {name: unused, protocol: amqp}]
            exchanges: [{name: other, type: fanout}, {name: dlx, alternateExchange: last}, {name: last}, {name: idle}]
            bindings: [{exchange: last, queue: bound}]
            topics: [_schemas, connect-offsets, app-store-changelog]
            """);

        Assert.Equal(["delete exchange idle", "delete queue unused"], await ApplyAsync(Sources, prune: ""));
    }

    [Fact]
    public async Task Export_TopicThatStartsWithTwoUnderscores_HasItAndPruneKeepsIt()
    {
        const string Heartbeats = "topics: [__debezium-heartbeat.shop]";
        await ApplyAsync(Heartbeats);

        Assert.Contains("__debezium-heartbeat.shop", await AssertRoundTripAsync(Heartbeats), StringComparison.Ordinal);
        Assert.Empty(await ApplyAsync("topics: []", prune: ""));
    }

    [Fact]
    public async Task Export_AfterADeadLetterQueueWasDeleted_CanBeApplied()
    {
        await ApplyAsync(Everything);
        await _client.Admin.Queues.DeleteAsync("dead.fifo", Token);

        var export = await ExportAsync(_client);

        await using var empty =
            await TestCluster.StartAsync(new() { Definition = new ClusterDefinition().Text(export) }, Token);
        await using var client = empty.CreateClient();
        Assert.Equal("jobs.fifo", (await client.Admin.DescribeSubscriptionAsync("jobs.fifo", Token)).Topic);
    }

    [Fact]
    public async Task Declare_WhileTheClusterIsDown_WaitsAndThenCreates()
    {
        await _cluster.StopBrokerAsync();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ClusterLog:Bootstrap:0"] = _cluster.Bootstrap[0];
        builder.Configuration["ClusterLog:RequestTimeout"] = "00:00:00.300";
        builder.AddClusterLog().Declare(static d => d.Queue("billing", "orders"))
            .Declare(static d => d.Topic("orders"));
        using var host = builder.Build();
        var starting = host.StartAsync(Token);
        await _cluster.StartBrokerAsync(1, Token);
        await starting;
        Assert.Equal("orders", (await _client.Admin.DescribeSubscriptionAsync("billing", Token)).Topic);
        await host.StopAsync(Token);
    }

    private static async Task<string> ExportAsync(ClusterLogClient client) =>
        YamlWriter.Write(await new Exporter(client.Admin, "").ExportAsync(Sections.All, Token));

    private async Task<string> AssertRoundTripAsync(string original = Everything)
    {
        var export = await ExportAsync(_client);
        Assert.Empty(await ApplyAsync(export, prune: ""));
        await using var empty =
            await TestCluster.StartAsync(new() { Definition = new ClusterDefinition().Text(export) }, Token);
        await using var client = empty.CreateClient();
        Assert.Equal(export, await ExportAsync(client));
        Assert.Empty((await new ClusterDefinition().Text(original).ApplyAsync(client.Admin, null, Token)).Changes);
        return export;
    }

    private async Task<string[]> ApplyAsync(string text, string? prune = null)
    {
        var result = await new ClusterDefinition().Text(text)
            .ApplyAsync(_client.Admin, new() { PrunePrefix = prune }, Token);
        return [.. result.Changes.Select(static change => change.ToString())];
    }
}
