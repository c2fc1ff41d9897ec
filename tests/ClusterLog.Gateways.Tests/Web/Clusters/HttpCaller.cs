using System.Net;
using System.Net.ServerSentEvents;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace ClusterLog.Gateways.Tests.Web.Clusters;

/// <summary>An HTTP client. A request is "METHOD path", and single quotes in JSON stand for double quotes.</summary>
internal sealed class HttpCaller(Uri root, string from, X509Certificate2? ca, Func<Task> awaitMetadata) : IDisposable
{
    public HttpClient Http { get; } = new(CreateHandler(from, ca)) { BaseAddress = root };

    public HttpCaller As(string user, string password) => With("Authorization", $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))}");

    public HttpCaller With(string header, string value)
    {
        Http.DefaultRequestHeaders.TryAddWithoutValidation(header, value);
        return this;
    }

    public Task<Reply> SendAsync(string request, string? json = null) =>
        SendAsync(request, json is null ? null : new StringContent(json.Replace('\'', '"'), Encoding.UTF8, "application/json"));

    public async Task<Reply> SendAsync(string request, HttpContent? content)
    {
        var parts = request.Split(' ', 2);
        var target = (parts[1] is ['/', ..] ? root.GetLeftPart(UriPartial.Authority) : $"{root}") + parts[1];
        using var message = new HttpRequestMessage(new(parts[0]), new Uri(target, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }));
        message.Content = content;
        using var response = await Http.SendAsync(message, WebCluster.Cancellation);
        var text = await response.Content.ReadAsStringAsync(WebCluster.Cancellation);
        return new(request, (int)response.StatusCode, text, response.Headers, response.Content.Headers.ContentType?.MediaType);
    }

    /// <summary>Requires success, and waits until all brokers know of any change.</summary>
    public async Task<Reply> OkAsync(string request, string? json = null)
    {
        var reply = await SendAsync(request, json);
        Assert.True(reply.Status is >= 200 and < 300, $"{reply}");
        await awaitMetadata();
        return reply;
    }

    /// <summary>Returns once the tail has its position.</summary>
    public async Task<IAsyncEnumerable<SseItem<string>>> TailAsync(string path) =>
        SseParser.Create(await Http.GetStreamAsync(path, WebCluster.Cancellation)).EnumerateAsync(WebCluster.Cancellation);

    public void Dispose() => Http.Dispose();

    private static SocketsHttpHandler CreateHandler(string from, X509Certificate2? ca) => new()
    {
        AllowAutoRedirect = false,
        MaxConnectionsPerServer = 32,
        MaxResponseDrainSize = 0,
        ResponseDrainTimeout = TimeSpan.Zero,
        UseProxy = false,
        SslOptions =
        {
            CertificateChainPolicy = ca is null
                ? null
                : new() { TrustMode = X509ChainTrustMode.CustomRootTrust, CustomTrustStore = { ca }, RevocationMode = X509RevocationMode.NoCheck },
        },
        ConnectCallback = async (context, token) =>
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            socket.Bind(new IPEndPoint(IPAddress.Parse(from), 0));
            await socket.ConnectAsync(IPAddress.Loopback, context.DnsEndPoint.Port, token);
            return new NetworkStream(socket, ownsSocket: true);
        },
    };
}
