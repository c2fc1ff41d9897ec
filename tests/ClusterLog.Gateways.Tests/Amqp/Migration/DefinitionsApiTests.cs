using System.Net;
using System.Text.Json.Nodes;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Gateways.Tests.Amqp.Migration;

public sealed class DefinitionsApiTests(SharedCluster shared) : AmqpTest(shared)
{
    private static readonly HttpClient Http = new();

    [Fact]
    public async Task Import_CreatesTheTopologyOnce_AndItsExportReadsBackAsExisting()
    {
        using var upload = new MultipartFormDataContent
        {
            { new StringContent(DefinitionsSample.Of(Host)), "file", "definitions.json" },
        };

        var first = await SendAsync(HttpMethod.Post, "definitions", upload);
        await One.SendAsync("order.1", "a", exchange: "events");
        var queue = await SendAsync(HttpMethod.Get, $"queues/{Host}/Orders:é");
        var export = await SendAsync(HttpMethod.Get, $"definitions/{Host}");
        var again = await PostAsync("definitions", DefinitionsSample.Of(Host));
        var reread = await PostAsync($"definitions/{Host}?dry_run=true", export.ToJsonString());

        const string Counts = """{"exchanges":1,"queues":2,"policies":2,"bindings":2}""";
        Assert.Equal((Counts, Counts), (first["imported"]!.ToJsonString(), again["existing"]!.ToJsonString()));
        Assert.Equal("a", await Two.DrainAsync("Orders:é"));
        Assert.Equal("""{"ha-mode":"all","max-length":10}""", queue["effective_policy_definition"]!.ToJsonString());

        // The export has the policy without the keys that RabbitMQ 4 refuses.
        Assert.Equal("""{"max-length":99}""", export["policies"]![0]!["definition"]!.ToJsonString());
        Assert.Equal(Counts.Replace("ies\":2", "ies\":1"), reread["existing"]!.ToJsonString());
        Assert.Equal(1, (int)reread["imported"]!["policies"]!);
        Assert.Empty(reread["warnings"]!.AsArray());
    }

    [Fact]
    public async Task Import_WithAProblem_ChangesNothingUnlessPartial()
    {
        var json = """
            {"exchanges": [{"name": "x", "type": "fanout"}],
             "bindings": [{"source": "x", "destination": "missing", "destination_type": "queue"}]}
            """;

        var refused = await PostAsync($"definitions/{Host}", json, HttpStatusCode.BadRequest);
        var partial = await PostAsync($"definitions/{Host}?partial=true", json);

        Assert.Contains("no queue 'missing'", (string?)refused["reason"]);
        Assert.Equal((1, 1), ((int)partial["imported"]!["exchanges"]!, partial["problems"]!.AsArray().Count));
    }

    [Fact]
    public async Task Policy_IsInEffectWhenItsPutReturns_AndGoneWhenItsDeleteDoes()
    {
        var path = $"policies/{Host}/cap";
        await One.DeclareAsync("q");
        using var body = new StringContent("""{"pattern": "^q$", "definition": {"message-ttl": 60000}}""");

        await SendAsync(HttpMethod.Put, path, body, HttpStatusCode.Created);
        var with = await SendAsync(HttpMethod.Get, $"queues/{Host}/q");
        var listed = await SendAsync(HttpMethod.Get, $"policies/{Host}");
        await SendAsync(HttpMethod.Delete, path, expected: HttpStatusCode.NoContent);
        var without = await SendAsync(HttpMethod.Get, $"queues/{Host}/q");

        Assert.Equal(("cap", "^q$"), ((string?)with["policy"], (string?)listed[0]!["pattern"]));
        Assert.Null(without["policy"]);
        await SendAsync(HttpMethod.Delete, path, expected: HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task DefaultQueueType_ReachesLaterDurableQueues_AndIsReportedAndExported()
    {
        await One.QueueDeclareAsync("before", durable: true, exclusive: false, autoDelete: false);
        var imported = await PostAsync("definitions", $$$"""
            {"vhosts": [{"name": "{{{Host}}}", "metadata": {"default_queue_type": "quorum"}}],
             "queues": [{"vhost": "{{{Host}}}", "name": "imported"}],
             "policies": [{"vhost": "{{{Host}}}", "name": "p", "pattern": "later", "apply-to": "quorum_queues",
                           "definition": {"max-length": 5}}]}
            """);
        await PutHostAsync("{}");
        await Cluster.SyncAsync();

        foreach (var name in new[] { "before", "later", "later", "transient" })
        {
            await One.QueueDeclareAsync(name, durable: name != "transient", exclusive: false, autoDelete: false);
        }

        await Cluster.SyncAsync();
        var export = await SendAsync(HttpMethod.Get, $"definitions/{Host}");
        Assert.Equal(
            ["before classic", "imported quorum", "later quorum", "transient classic"],
            export["queues"]!.AsArray().Select(one => $"{one!["name"]} {one["arguments"]!["x-queue-type"]}").Order());
        Assert.Equal("quorum", (string?)export["metadata"]!["default_queue_type"]);
        Assert.Equal("p", (string?)(await SendAsync(HttpMethod.Get, $"queues/{Host}/later"))["policy"]);
        Assert.Contains("Amqp.DefaultDeliveryLimit=20", imported["warnings"]!.ToJsonString());
        Assert.Contains("Amqp.ConsumerTimeout=30m", imported["warnings"]!.ToJsonString());

        await PutHostAsync("""{"default_queue_type": "heap"}""", HttpStatusCode.BadRequest);
        foreach (var type in new[] { "stream", "classic" })
        {
            await PutHostAsync($$"""{"default_queue_type": "{{type}}"}""");
            Assert.Equal(type, (string?)(await SendAsync(HttpMethod.Get, $"vhosts/{Host}"))["default_queue_type"]);
        }

        Task PutHostAsync(string json, HttpStatusCode expected = HttpStatusCode.NoContent) =>
            SendAsync(HttpMethod.Put, $"vhosts/{Host}", new StringContent(json), expected);
    }

    [Fact]
    public async Task QueueWithoutAStoredType_HasOneTypeInTheApiAndTheExport()
    {
        await Cluster.Client.Admin.Queues.CreateAsync(QueueNames.Of("q", Host), new());
        await Cluster.SyncAsync();

        var queue = await SendAsync(HttpMethod.Get, $"queues/{Host}/q");
        var exported = (await SendAsync(HttpMethod.Get, $"definitions/{Host}"))["queues"]![0]!["arguments"]!;

        Assert.Equal(("classic", "classic"), ((string?)queue["type"], (string?)exported["x-queue-type"]));
    }

    [Fact]
    public async Task Export_LeavesOutTheGroupsOfRedisStreams()
    {
        var admin = Cluster.Client.Admin;
        await admin.CreateTopicAsync(Host, 1);
        await admin.Catalog.ChangeAsync([CatalogChange.Put(QueueNameEntry.ForStream(Host))]);
        await admin.CreateSubscriptionAsync(QueueNames.Of("group", Host), Host);
        await admin.Queues.CreateAsync(QueueNames.Of("q", Host), new());
        await Cluster.SyncAsync();

        var queues = (await SendAsync(HttpMethod.Get, $"definitions/{Host}"))["queues"]!.AsArray();

        Assert.Equal("q", (string?)Assert.Single(queues)!["name"]);
    }

    private Task<JsonNode> PostAsync(string path, string json, HttpStatusCode expected = HttpStatusCode.OK) =>
        SendAsync(HttpMethod.Post, path, new StringContent(json), expected);

    private async Task<JsonNode> SendAsync(
        HttpMethod method, string path, HttpContent? body = null, HttpStatusCode expected = HttpStatusCode.OK)
    {
        using var request = new HttpRequestMessage(method, $"{Cluster.ManagementUrl()}/api/{path}") { Content = body };
        using var response = await Http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.StatusCode == expected, $"{response.StatusCode}: {text}");
        return JsonNode.Parse(text.Length > 0 ? text : "{}")!;
    }
}
