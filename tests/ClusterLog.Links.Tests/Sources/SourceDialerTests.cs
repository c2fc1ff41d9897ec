using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Transports;
using ClusterLog.Testing;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Sources;

/// <summary>The target allows 127.0.0.1. Names go to a fake resolver, and only the test's listener is dialed.</summary>
public sealed class SourceDialerTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TestPki _pki = new();
    private readonly TwoSites _sites;
    private readonly TlsSnapshot _tls;

    public SourceDialerTests(TwoSites sites)
    {
        _sites = sites;

        // Before any client's connect timeout runs: on a busy machine, the first certificate takes seconds.
        var identity = SslStreamCertificateContext.Create(_pki.Broker(_pki.Ours), [_pki.Ours], offline: true);
        _tls = new TlsSnapshot("", new X509Certificate2Collection(_pki.Root), identity);
        _listener.Start();
    }

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    private LinkDefinition Plain => new("link", LinkProtocol.Kafka, [$"boot.invalid:{Port}"], ["*"]);

    private LinkDefinition Secure => Plain with { UsesTls = true, CaCertificates = _pki.Root.ExportCertificatePem() };

    [Theory]
    [InlineData("boot.invalid", ": it is not in Links.AllowedSources")]
    [InlineData("other.invalid", ": the source advertises this address, but it is not in Links.AllowedSources")]
    public async Task Connect_NotAllowed_NamesTheAddressAndTheSetting(string host, string reason)
    {
        var error = await Assert.ThrowsAsync<SourceException>(
            () => Dialer(Plain, resolved: "127.0.0.2").ConnectAsync(host, Port, Cancelled));
        Assert.StartsWith($"Cannot connect to {host}:{Port}{reason}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connect_WithTls_PresentsItsChainAndOwnsTheSocket()
    {
        using var client = _pki.Issue("CN=mirror", _pki.Theirs);
        using var key = client.GetECDsaPrivateKey()!;
        var link = Secure with { ClientCertificate = File.ReadAllText(_pki.Bundle(client, _pki.Theirs)) };
        var accepting = AcceptTlsAsync();
        var stream = await Dialer(link, key.ExportPkcs8PrivateKeyPem())
            .ConnectAsync("broker.clusterlog.invalid", Port, Cancelled);
        await using var server = await accepting;
        var presented = Assert.IsType<TlsStream>(server.Input).Presented;
        Assert.Equal(("CN=mirror", null), (presented?.Certificate.Subject, presented?.Rejection));

        await stream.DisposeAsync();
        Assert.Equal(0, await server.Input.ReadAsync(new byte[1], Cancelled));
    }

    [Theory]
    [InlineData("other.invalid", false, "is not valid for host 'other.invalid'")]
    [InlineData("127.0.0.1", true, "does not lead to a trusted root CA")]
    public async Task Connect_WrongCertificate_SaysWhy(string host, bool trustsOtherCa, string reason)
    {
        var link = trustsOtherCa ? Secure with { CaCertificates = _pki.Theirs.ExportCertificatePem() } : Secure;
        Task accepting = AcceptTlsAsync();
        var error = await Assert.ThrowsAsync<SourceException>(() => Dialer(link).ConnectAsync(host, Port, Cancelled));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);

        // With TLS 1.3 the server may or may not see the failure.
        await Task.WhenAny(accepting);
    }

    [Fact]
    public async Task Connect_InvalidPem_FailsBeforeDialing()
    {
        var dialer = Dialer(Secure with { CaCertificates = "no certificate" });
        var error = await Assert.ThrowsAsync<SourceException>(() => dialer.ConnectAsync("127.0.0.1", Port, Cancelled));
        Assert.Contains("'CaCertificates' is not a valid PEM", error.Message, StringComparison.Ordinal);
        Assert.False(_listener.Pending());
    }

    [Fact]
    public async Task HttpHandler_TrustsTheLinksCaAndFollowsNoRedirect()
    {
        using var http = new HttpClient(Dialer(Secure with { UsesTls = false }).CreateHttpHandler());
        var getting = http.GetAsync($"https://127.0.0.1:{Port}/", Cancelled);
        await using var server = await AcceptTlsAsync();
        Assert.NotEqual(0, await server.Input.ReadAsync(new byte[1000], Cancelled));
        await server.Input.WriteAsync(
            "HTTP/1.1 302 Found\r\nLocation: /other\r\nContent-Length: 0\r\n\r\n"u8.ToArray(), Cancelled);
        using var response = await getting;
        Assert.Equal(HttpStatusCode.Found, response.StatusCode);
    }

    [Fact]
    public async Task HttpHandler_NotAllowed_NamesTheSetting()
    {
        using var http = new HttpClient(Dialer(Plain, resolved: "127.0.0.2").CreateHttpHandler());
        var error = await Assert.ThrowsAsync<HttpRequestException>(
            () => http.GetAsync($"http://registry.invalid:{Port}/", Cancelled));
        Assert.Contains("Links.AllowedSources", error.Message, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _listener.Dispose();
        _pki.Dispose();
    }

    private SourceDialer Dialer(LinkDefinition link, string key = "", string resolved = "127.0.0.1") =>
        new(new(link, new() { ClientKey = key }, _sites.Target.Services[1]))
        {
            Resolve = (_, _) => Task.FromResult<IPAddress[]>([IPAddress.Parse(resolved)]),
        };

    private async Task<ConnectionTransport> AcceptTlsAsync()
    {
        var transport = new ConnectionTransport(await _listener.AcceptSocketAsync(Cancelled));
        await transport.AddLayerAsync((raw, _, token) => TlsStream.AcceptAsync(raw, _tls, token), null, Cancelled);
        return transport;
    }
}
