using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Gateways.Tests.Clusters;

namespace ClusterLog.Gateways.Tests.SchemaRegistry;

/// <summary>Calls the REST API of each broker in turn, so that every test also checks that they agree.</summary>
internal sealed class RegistryClient : IDisposable
{
    private readonly GatewayCluster _cluster;
    private int _requests;

    public RegistryClient(GatewayCluster cluster, string? user = null, string password = "password")
    {
        _cluster = cluster;
        var handler = new SocketsHttpHandler { UseProxy = false, Expect100ContinueTimeout = TimeSpan.FromMinutes(1) };
        if (cluster.CaFile is { } ca)
        {
            handler.SslOptions.CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(ca);
        }

        Http = new(handler);
        var login = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"));
        Http.DefaultRequestHeaders.Authorization = user is null ? null : new("Basic", login);
    }

    public HttpClient Http { get; }

    /// <summary>What <c>$</c> stands for in routes, bodies and expected results.</summary>
    public string Name { get; init; } = "$";

    /// <summary>The body for a schema. <paramref name="more"/> are further fields, each after a comma.</summary>
    public static string Body(string schema, string more = "") =>
        $$"""{"schema":{{JsonValue.Create(schema).ToJsonString()}}{{more}} }""";

    public void Dispose() => Http.Dispose();

    /// <param name="route">Such as <c>GET /subjects</c>.</param>
    /// <param name="body">The request's.</param>
    public async Task<HttpResponseMessage> SendAsync(string route, string? body = null)
    {
        var words = Fill(route).Split(' ');
        var url = _cluster.RegistryUrl(1 + (_requests++ % _cluster.Brokers.Count)) + words[1];
        using var request = new HttpRequestMessage(new(words[0]), url);
        request.Content = body is null ? null : new StringContent(Fill(body));
        return await Http.SendAsync(request, GatewayCluster.Cancellation);
    }

    public async Task<string> TextAsync(string route, string? body = null, int status = 200)
    {
        using var response = await SendAsync(route, body);
        var text = await response.Content.ReadAsStringAsync(GatewayCluster.Cancellation);
        Assert.True((int)response.StatusCode == status, $"{route}: {response.StatusCode} {text}");
        Assert.Equal("application/vnd.schemaregistry.v1+json", response.Content.Headers.ContentType?.MediaType);
        return text;
    }

    public async Task<JsonNode> JsonAsync(string route, string? body = null) =>
        JsonNode.Parse(await TextAsync(route, body))!;

    public async Task ExpectAsync(string expected, string route, string? body = null) =>
        Assert.Equal(Fill(expected), await TextAsync(route, body));

    /// <summary>Checks the status and the error body, and returns the message.</summary>
    public async Task<string> FailsAsync(int code, string route, string? body = null)
    {
        var error = JsonNode.Parse(await TextAsync(route, body, code < 1000 ? code : code / 100))!;
        Assert.True(code == (int)error["error_code"]!, $"{route}: {error}");
        return (string)error["message"]!;
    }

    public async Task<int> RegisterAsync(string subject, string schema, string more = "") =>
        (int)(await JsonAsync($"POST /subjects/{subject}/versions", Body(schema, more)))["id"]!;

    private string Fill(string text) => text.Replace("$", Name, StringComparison.Ordinal);
}
