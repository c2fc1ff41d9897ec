using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Protocol.Security;
using ClusterLog.Server.Hosting;
using ClusterLog.Testing;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Tls;

/// <summary>Each broker has its own certificate and serves one protocol, so gateways verify other brokers.</summary>
[Trait("Category", "Sweep")]
public sealed class TrustMatrixTests : IDisposable
{
    private readonly TestPki _pki = new();

    public void Dispose() => _pki.Dispose();

    [Theory]
    [InlineData("intermediate as anchor")]
    [InlineData("client CA only, server usage only")]
    [InlineData("peer CA only, login off")]
    [InlineData("separate files, limited login")]
    public async Task ClientsInsideBrokers_WithAnyTrustSettings_WorkBeforeAndAfterARotation(string layout)
    {
        var caFile = _pki.Bundle(_pki.Root, _pki.Ours);
        await using var cluster =
            await StartAsync(3, options => Configure(options, layout), isSecure: true, caFile: caFile);
        await UseEveryGatewayAsync(cluster, "before");

        foreach (var options in cluster.Brokers.Select(static broker => broker.Options))
        {
            var renewed = IssueBroker(options);
            File.Copy(_pki.Identity(renewed, _pki.Ours), options.Tls.CertificateFile, overwrite: true);
            await UntilAsync(async () => await ThumbprintOfAsync(options.ClientListen.Port) == renewed.Thumbprint);
        }

        await UseEveryGatewayAsync(cluster, "after");
        var brokers = cluster.Services.ConvertAll(static one => one.GetRequiredService<GatewayAccess>().Services);
        await UntilAsync(() => Task.FromResult(
            brokers.Exists(static one => one.Metrics.Backups.Read() is { AgeSeconds: < double.PositiveInfinity })));
    }

    private async Task<string> ThumbprintOfAsync(int port)
    {
        using var client = new TcpClient(Host, port);
        await using var tls = new SslStream(client.GetStream());
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _pki.Root },
            RevocationMode = X509RevocationMode.NoCheck,
        };
        await tls.AuthenticateAsClientAsync(new() { TargetHost = Host, CertificateChainPolicy = policy }, Cancellation);
        return tls.RemoteCertificate!.GetCertHashString();
    }

    // A new user has new connections.
    private async Task UseEveryGatewayAsync(GatewayCluster cluster, string name)
    {
        var security = cluster.Client.Admin.Security;
        await security.CreateUserAsync(name, "password");
        await security.AddAclsAsync(new[] { AclResourceType.Topic, AclResourceType.Subscription }
            .Select(type => new AclEntry($"User:{name}", type, name, AclOperation.All) { IsPrefix = true }));
        var key = await security.CreateAccessKeyAsync(name);
        await cluster.SyncAsync();
        await using var user = new ContractUser(cluster, new() { User = name, Password = "password" }, key);
        await user.Open("sqs").CreateAsync(name);
        await cluster.SyncAsync();
        foreach (var protocol in ContractUser.Protocols.Keys)
        {
            await user.Open(protocol).SendAsync(name, protocol);
        }

        Assert.Equal(ContractUser.Protocols.Count, (await cluster.Client.Admin.Queues.CountAsync(name)).Ready);

        using var endpoint = new TcpListener(IPAddress.Loopback, 0);
        endpoint.Start();
        await cluster.Client.Admin.Push.SetAsync(name, new PushOptions(new($"https://{endpoint.LocalEndpoint}/")));
        using var pushed = await endpoint.AcceptTcpClientAsync(user.Token);
        await using var tls = new SslStream(pushed.GetStream());
        await tls.AuthenticateAsServerAsync(_pki.Broker(_pki.Theirs));
        using var request = new StreamReader(tls);
        Assert.Equal("POST / HTTP/1.1", await request.ReadLineAsync(user.Token));
        await cluster.Client.Admin.Push.RemoveAsync(name, Cancellation);
    }

    private void Configure(BrokerOptions options, string layout)
    {
        var (tls, ours, clients) = (options.Tls, _pki.Bundle(_pki.Ours), _pki.Bundle(_pki.Ca("CN=clients", null)));
        switch (layout)
        {
            case "intermediate as anchor":
                tls.CaFile = ours;
                break;
            case "client CA only, server usage only":
                (tls.CaFile, tls.PeerMode) = (clients, TlsMode.Off);
                break;
            case "peer CA only, login off":
                (tls.CaFile, tls.PeerCaFile, tls.Login.Enabled) = (string.Empty, ours, false);
                break;
            default:
                (tls.ClientCaFile, tls.PeerCaFile, tls.ServerCaFile) = (clients, ours, _pki.Bundle(_pki.Root));
                (tls.Login.IssuersFile, tls.Login.UserFrom) = (clients, CertificateField.Uri);
                (tls.Login.Amqp, tls.Login.Http) = (true, true);
                break;
        }

        (tls.CertificateFile, tls.KeyFile) = (_pki.Identity(IssueBroker(options), _pki.Ours), string.Empty);
        (tls.ReloadInterval, options.Web.Mode) = (TimeSpan.FromMilliseconds(100), WebMode.Api);
        (options.Push.AllowedDestinations, options.Push.CaFile) = (Host, _pki.Bundle(_pki.Theirs));
        options.Backup.Location = Path.Combine(Path.GetDirectoryName(ours)!, "backups");
        options.Backup.KeyFile = Path.Combine(Path.GetDirectoryName(ours)!, "backup.key");
        File.WriteAllText(options.Backup.KeyFile, new string('7', 64));
        BackupHosting.AddTo(options);
    }

    private X509Certificate2 IssueBroker(BrokerOptions options) => options.Tls.PeerMode == TlsMode.Off
        ? _pki.Issue("CN=broker", _pki.Ours, TestPki.Names(Host), TestPki.ServerOnly)
        : _pki.Broker(_pki.Ours);
}
