using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Gateways.Tests.Clusters;
using RabbitMQ.Client;

namespace ClusterLog.Gateways.Tests.Management;

/// <summary>
/// Each test has a user, and a virtual host of the same name. Like NServiceBus, the client sends its password only
/// after a challenge, and successive requests go to different brokers.
/// </summary>
public sealed class ManagementApiTests(SecureCluster secure) : IAsyncLifetime
{
    private readonly string _user = $"m{Guid.NewGuid():N}";
    private HttpClient _http = null!;
    private int _requests;

    private static CancellationToken Token => GatewayCluster.Cancellation;

    public async ValueTask InitializeAsync()
    {
        var login = await secure.CreateUserAsync(_user);
        _http = new(new SocketsHttpHandler
        {
            UseProxy = false,
            Credentials = new NetworkCredential(login.User, login.Password),
            SslOptions = { CertificateChainPolicy = NewPolicy() },
        });
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return default;
    }

    [Fact]
    public async Task Queue_DeclaredFilledAndEmptied_ReportsItsArgumentsCountsAndMessages()
    {
        const string Path = "queues/$/a%2Fb%252F";
        const string Declaration = """{"arguments":{"x-queue-type":"quorum","x-max-length":9,"team":["a",1.5]}}""";
        const string Properties = """{"delivery_mode":2,"type":"é","headers":{"n":{"ok":true}}}""";
        await CallAsync(201, "PUT", Path, Declaration);
        await CallAsync(204, "PUT", Path, Declaration);
        var conflict = await CallAsync(400, "PUT", Path, """{"arguments":{"x-queue-type":"quorum"}}""");
        Assert.Contains("inequivalent arg 'x-max-length'", (string?)conflict["reason"]);
        await CallAsync(201, "PUT", "exchanges/$/x", """{"type":"topic"}""");
        await CallAsync(201, "POST", "bindings/$/e/x/q/a%2Fb%252F", """{"routing_key":"a.#"}""");
        foreach (var key in new[] { "a.1", "b", "a.2" })
        {
            var message = $$"""
                { "routing_key": "{{key}}", "payload": "/w==", "payload_encoding": "base64",
                  "properties": {{Properties}} }
                """;
            Assert.Equal(key != "b", (bool)(await CallAsync(200, "POST", "exchanges/$/x/publish", message))["routed"]!);
        }

        var taken = await GetAsync(Path, "ack_requeue_false", 1);
        var peeked = await GetAsync(Path, "ack_requeue_true", 5);
        var queue = await CallAsync(200, "GET", Path);

        Assert.Equal(("a.1", "/w=="), ((string?)taken[0]!["routing_key"], (string?)taken[0]!["payload"]));
        AssertJson(Properties, taken[0]!["properties"]);
        Assert.Equal("a.2", (string?)Assert.Single(peeked)!["routing_key"]);
        Assert.Equal(("a/b%2F", "quorum"), ((string?)queue["name"], (string?)queue["type"]));
        Assert.Equal((1, 0), ((int)queue["messages_ready"]!, (int)queue["messages_unacknowledged"]!));
        AssertJson(JsonNode.Parse(Declaration)!["arguments"]!.ToJsonString(), queue["arguments"]);
        await CallAsync(400, "DELETE", $"{Path}?if-empty=true");
        await CallAsync(204, "DELETE", $"{Path}/contents");
        await CallAsync(204, "DELETE", "bindings/$/e/x/q/a%2Fb%252F/a.%2523");
        AssertJson("[]", await CallAsync(200, "GET", "exchanges/$/x/bindings/source"));
        await CallAsync(204, "DELETE", $"{Path}?if-empty=true");
        await CallAsync(404, "GET", Path);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Queue_WhoseMessagesWereAckedAndDeleted_KeepsItsPublishRate()
    {
        const string Message = """{"routing_key":"q","payload":"","payload_encoding":"string"}""";
        await CallAsync(201, "PUT", "queues/$/q");
        await CallAsync(200, "POST", "exchanges/$/amq.default/publish", Message);
        await GetAsync("queues/$/q", "ack_requeue_false", 1);
        await GatewayCluster.UntilAsync(async () =>
            (await secure.Admin.DescribeTopicAsync($"{_user}._.q", Token)).Partitions[0].EarliestOffset?.Value > 0);

        var rates = (await CallAsync(200, "GET", "queues/$/q"))["message_stats"]!;

        // Both leave the window of a minute at about the same time.
        Assert.Equal((double)rates["deliver_get_details"]!["rate"]!, (double)rates["publish_details"]!["rate"]!);
    }

    [Fact]
    public async Task Connections_WithAConsumer_AreListedOnlyForTheirUser()
    {
        var policy = NewPolicy();
        var factory = new ConnectionFactory
        {
            Uri = new($"amqp://{_user}:password@{GatewayCluster.Host}:{secure.Cluster.AmqpPort()}/{_user}"),
            Ssl = new(GatewayCluster.Host, enabled: true)
            {
                CertificateValidationCallback = (_, certificate, _, _) =>
                {
                    using var chain = new X509Chain { ChainPolicy = policy };
                    return chain.Build((X509Certificate2)certificate!);
                },
            },
        };
        await using var connection = await factory.CreateConnectionAsync("billing", Token);
        await using var channel = await connection.CreateChannelAsync(cancellationToken: Token);
        await channel.QueueDeclareAsync("own", false, exclusive: true, false, cancellationToken: Token);
        await channel.BasicQosAsync(0, 7, false, Token);
        await channel.BasicConsumeAsync("own", false, "tag", new AsyncDefaultBasicConsumer(channel), Token);

        AssertJson(
            """[{"channels":1,"user_provided_name":"billing"}]""",
            await CallAsync(200, "GET", "connections?columns=channels,user_provided_name", broker: 2));
        AssertJson(
            """[{"consumer_tag":"tag","queue":{"name":"own"},"prefetch_count":7}]""",
            await CallAsync(200, "GET", "consumers?columns=consumer_tag,queue.name,prefetch_count", broker: 3));
        AssertJson(
            """{"exclusive":true,"consumers":1}""",
            await CallAsync(200, "GET", "queues/$/own?columns=exclusive,consumers", broker: 2));
        await CallAsync(400, "DELETE", "queues/$/own");

        await using var stranger = new ManagementApiTests(secure);
        await stranger.InitializeAsync();
        AssertJson("[]", await stranger.CallAsync(200, "GET", "channels", broker: 1));
        AssertJson("[]", await stranger.CallAsync(200, "GET", "channels", broker: 2));
        AssertJson(
            """{"object_totals":{"connections":1}}""",
            await CallAsync(200, "GET", "overview?columns=object_totals.connections", broker: 2));
    }

    [Fact]
    public async Task Request_ThatIsBadOrFromAPage_IsRefused()
    {
        await CallAsync(403, "PUT", "queues/$/q", header: ("Origin", "https://other.example"));
        await CallAsync(403, "GET", "whoami", header: ("Sec-Fetch-Site", "cross-site"));
        await CallAsync(400, "PUT", "queues/$/q", "{");
        await CallAsync(400, "PUT", "queues/$/q", """{"exclusive":true}""");
        await CallAsync(400, "PUT", $"queues/$/{new string('q', 256)}");
        await CallAsync(401, "PUT", "queues/%2F/q");
        await CallAsync(405, "POST", "overview", "{}");
        await CallAsync(501, "DELETE", "users/guest");
        await CallAsync(404, "GET", "v1/topics");

        AssertJson("[]", await CallAsync(200, "GET", "queues"));
    }

    private static void AssertJson(string expected, JsonNode? actual) =>
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), actual), actual?.ToJsonString());

    private X509ChainPolicy NewPolicy()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.ImportFromPemFile(secure.Cluster.CaFile!);
        return policy;
    }

    private async Task<JsonArray> GetAsync(string queue, string mode, int count) => (await CallAsync(
        200, "POST", $"{queue}/get", $$"""{"count":{{count}},"ackmode":"{{mode}}","encoding":"auto"}""")).AsArray();

    /// <summary>A <c>$</c> in the path stands for the test's virtual host.</summary>
    private async Task<JsonNode> CallAsync(
        int status, string method, string path, string body = "", int? broker = null, (string, string)? header = null)
    {
        var url = secure.Cluster.ManagementUrl(broker ?? 1 + (_requests++ % secure.Cluster.Brokers.Count));
        using var request = new HttpRequestMessage(
            new(method), $"{url}/api/{path.Replace("$", _user, StringComparison.Ordinal)}");
        request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        if (header is var (name, value))
        {
            request.Headers.Add(name, value);
        }

        using var response = await _http.SendAsync(request, Token);
        var text = await response.Content.ReadAsStringAsync(Token);
        Assert.True((int)response.StatusCode == status, $"{method} {path}: {response.StatusCode} {text}");
        return JsonNode.Parse(text.Length > 0 ? text : "{}")!;
    }
}
