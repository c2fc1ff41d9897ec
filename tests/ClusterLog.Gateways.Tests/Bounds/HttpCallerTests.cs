using System.Net;
using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Security;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Bounds;

/// <summary>What the HTTP listeners believe of a caller's headers. All connections go to loopback.</summary>
public sealed class HttpCallerTests : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose() => _http.Dispose();

    [Theory]
    [InlineData("", false)]
    [InlineData("198.51.100.0/24", false)]
    [InlineData("127.0.0.1, ::1, 198.51.100.0/24", true)]
    public async Task ForwardedFor_OnlyFromATrustedProxy_CountsForAclsAndThrottling(string proxies, bool isTrusted)
    {
        await using var cluster = await StartSecureAsync(proxies);
        var security = cluster.Client.Admin.Security;
        await security.CreateUserAsync("ann", "password", cancellationToken: Cancellation);
        var allowed = new AclEntry("User:ann", AclResourceType.Topic, "t", AclOperation.All);
        await security.AddAclsAsync(
            [allowed with { Host = Host }, allowed with { Host = "192.0.2.1" }], Cancellation);
        await cluster.Client.Admin.CreateTopicAsync("t", cancellationToken: Cancellation);
        var api = $"http://{cluster.Brokers[0].HttpEndPoint}/api/v1/topics/t";
        var registry = $"http://{cluster.Brokers[0].Options.SchemaRegistry.Listen}/subjects";

        Assert.Equal(200, await GetAsync(api, "password", "192.0.2.1, 198.51.100.7"));

        // The caller has forged the first address.
        Assert.Equal(isTrusted ? 403 : 200, await GetAsync(api, "password", "192.0.2.1, 192.0.2.2"));

        await UntilAsync(async () => await GetAsync(registry, "wrong", "192.0.2.3") == 429);
        Assert.Equal(isTrusted ? 200 : 429, await GetAsync(registry, "password", "192.0.2.1"));
    }

    [Theory]
    [InlineData("proxy.example")]
    [InlineData("192.0.2.0/33")]
    public void Parse_NoAddressOrNetwork_IsInvalid(string proxies) => Assert.Null(TrustedProxies.Parse(proxies));

    [Fact]
    public async Task Aws_ForeignHostWithoutALogin_IsRefusedOnlyForGet()
    {
        await using var cluster = await StartAsync(1, static options => options.Aws.PublicUrl = "http://sqs.example");
        Assert.Equal(HttpStatusCode.Forbidden, await ListAsync(HttpMethod.Get, "other.example"));
        Assert.Equal(HttpStatusCode.OK, await ListAsync(HttpMethod.Post, "other.example"));
        Assert.Equal(HttpStatusCode.OK, await ListAsync(HttpMethod.Get, "sqs.example"));
        Assert.Equal(HttpStatusCode.OK, await ListAsync(HttpMethod.Get, "broker:9324"));

        async Task<HttpStatusCode> ListAsync(HttpMethod method, string host)
        {
            using var request = new HttpRequestMessage(method, $"{cluster.AwsUrl()}/?Action=ListQueues");
            request.Headers.Host = host;
            using var response = await _http.SendAsync(request, Cancellation);
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task Aws_LargeBodyWithoutALogin_IsNotParsed()
    {
        await using var cluster = await StartSecureAsync("");
        using var malformed = new StringContent("a&a&" + new string('x', 1 << 20));
        var url = $"http://{cluster.Brokers[0].Options.Aws.Listen}";
        using var response = await _http.PostAsync(url, malformed, Cancellation);
        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
    }

    private static Task<GatewayCluster> StartSecureAsync(string proxies) => StartAsync(
        1,
        options =>
        {
            options.Tls.ClientMode = options.Tls.HttpMode = TlsMode.Optional;
            options.Web.Mode = WebMode.Api;
            options.Web.TrustedProxies = proxies;
            options.Authentication.FailuresPerMinuteMax = 1;
        },
        isSecure: true);

    private async Task<int> GetAsync(string url, string password, string forwardedFor)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"ann:{password}")));
        request.Headers.Add("X-Forwarded-For", forwardedFor);
        using var response = await _http.SendAsync(request, Cancellation);
        return (int)response.StatusCode;
    }
}
