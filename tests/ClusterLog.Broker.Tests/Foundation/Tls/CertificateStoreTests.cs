using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Foundation.Tls;

public sealed class CertificateStoreTests : IDisposable
{
    private readonly TestCertificates _certificates = new();
    private readonly BrokerOptions _options = new() { BrokerId = 1, Tls = { ReloadInterval = TimeSpan.FromDays(1) } };

    public CertificateStoreTests() => _certificates.Apply(_options);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private TlsSettings Settings => _options.Tls;

    public void Dispose() => _certificates.Dispose();

    [Fact]
    public async Task Reload_OfUnusableFiles_KeepsThePreviousOnesUntilRepaired()
    {
        await using var store = Open();
        using var other = new TestCertificates();
        var (ca, bundle) = (_certificates.Ca, File.ReadAllText(Settings.CaFile));
        (Action Break, string Reason)[] cases =
        [
            (() => File.Delete(Settings.KeyFile), "Cannot read"),
            (() => File.WriteAllText(Settings.CertificateFile, ""), "not a valid PEM"),
            (() => File.Copy(ca.IssueClient("alice").KeyFile, Settings.KeyFile, true), "not the PEM private key"),
            (() => File.AppendAllText(Settings.CaFile, bundle[..100]), "truncated"),
            (() => File.Copy(other.Ca.CaFile, Settings.CaFile, true), "trusted root CA"),
            (() => ca.IssueBroker("broker-1", ["127.0.0.1"], days: 0), "expired"),
            (() => ca.IssueBroker("broker-1", ["elsewhere.invalid"]), "not valid for host"),
            (() => ca.IssueClient("broker-1"), "key usage"),
            (() => ca.Issue("broker-1", ["127.0.0.1"]), "Tls.PeerNames"),
        ];
        foreach (var (damage, reason) in cases)
        {
            var before = store.Trust;
            damage();
            store.Reload();
            Assert.Same(before, store.Trust);
            Assert.Contains(reason, store.ReloadError);
            Assert.Contains(reason, Assert.Throws<IOException>(Open).Message);

            File.WriteAllText(Settings.CaFile, bundle);
            _certificates.Apply(_options);
            store.Reload();
            Assert.NotSame(before, store.Trust);
            Assert.Null(store.ReloadError);
        }
    }

    [Theory]
    [InlineData("b1.brokers.invalid", true)]
    [InlineData("*.brokers.invalid", true)]
    [InlineData("ONE.invalid", true)]
    [InlineData("notbrokers.invalid", false)]
    [InlineData("*.invalid", false)]
    public async Task CheckIsBroker_ByAlternativeName_FollowsPeerNames(string name, bool isBroker)
    {
        Settings.PeerNames = "127.0.0.1, *.brokers.invalid, one.invalid";
        await using var store = Open();
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(_certificates.Ca.Issue("x", [name]).CertificateFile);

        Assert.Equal(isBroker, store.CheckIsBroker(certificate) is null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Open_Pkcs12OrEncryptedPem_NeedsItsPassword(bool isPkcs12)
    {
        using var pair = X509Certificate2.CreateFromPemFile(Settings.CertificateFile, Settings.KeyFile);
        var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 10);
        if (isPkcs12)
        {
            File.WriteAllBytes(Settings.CertificateFile, pair.ExportPkcs12(encryption, "secret"));
            Settings.KeyFile = "";
        }
        else
        {
            File.WriteAllText(Settings.KeyFile, pair.GetECDsaPrivateKey()!.ExportEncryptedPkcs8PrivateKeyPem("secret", encryption));
        }

        Assert.Contains("password", Assert.Throws<IOException>(Open).Message);
        File.WriteAllText(Settings.PasswordFile = _certificates.PathOf("password"), "\uFEFFsecret\r\n");
        await using var store = Open();
        Assert.Contains(("broker", new DateTimeOffset(pair.NotAfter).ToUnixTimeSeconds()), store.GetExpiries());
    }

    [Fact]
    public async Task Reload_OfRandomlyDamagedFiles_LoadsOrReports()
    {
        await using var store = Open();
        string[] paths = [Settings.CaFile, Settings.CertificateFile, Settings.KeyFile];
        for (var seed = 0; seed < 90; seed++)
        {
            var (random, path) = (new Random(seed), paths[seed % 3]);
            var (original, damaged, before) = (File.ReadAllBytes(path), File.ReadAllBytes(path), store.Trust);
            damaged[random.Next(damaged.Length)] ^= (byte)(1 << random.Next(8));
            File.WriteAllBytes(path, seed % 4 == 0 ? damaged[..random.Next(damaged.Length)] : damaged);
            store.Reload();
            Assert.True(ReferenceEquals(before, store.Trust) == store.ReloadError is not null, $"seed {seed}");
            File.WriteAllBytes(path, original);
            store.Reload();
        }
    }

    [Fact]
    public async Task Dial_APeerWithAClientCertificate_FailsWithoutFallingBackToPlaintext()
    {
        Settings.PeerMode = TlsMode.Optional;
        await using var store = Open();
        using var listener = Listen(out var address);
        var accepting = AcceptAsync(listener, _certificates.Trust(_certificates.Ca.Issue("app", ["127.0.0.1"])).ToFiles()!.Load());

        var error = await Assert.ThrowsAsync<TlsException>(() => new PeerTls(store).ConnectAsync(address, Cancel));

        Assert.Contains("does not identify a broker", error.Message);
        await accepting;
    }

    [Fact]
    public async Task Handshake_WithAnIssuerUrlInTheCertificate_DownloadsNothing()
    {
        await using var store = Open();
        using var issuerSite = Listen(out var site);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=unknown", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension([$"http://{site}/ocsp"], [$"http://{site}/ca"]));
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.Create(new("CN=missing"), X509SignatureGenerator.CreateForECDsa(key), now.AddDays(-1), now.AddDays(1), [1]);
        File.WriteAllText(_certificates.PathOf("unknown"), certificate.ExportCertificatePem() + key.ExportPkcs8PrivateKeyPem());
        var unknown = new TlsFiles(Settings.CaFile, _certificates.PathOf("unknown"), null, null).Load();
        using var listener = Listen(out var address);

        var accepting = AcceptAsync(listener, store.ForClients);
        await using var client = await ConnectionTransport.ConnectAsync(
            address.Host, address.Port, (raw, host, token) => TlsStream.ConnectAsync(raw, host!, unknown, null, token), Cancel);
        Assert.Contains("CN=missing", await accepting);
        accepting = AcceptAsync(listener, unknown);
        await Assert.ThrowsAsync<TlsException>(() => new PeerTls(store).ConnectAsync(address, Cancel));
        await accepting;

        Assert.False(issuerSite.Pending());
    }

    [Theory]
    [InlineData("old.invalid", "127.0.0.1")]
    [InlineData("127.0.0.1", "leftover.invalid")]
    public async Task Founder_WithAnotherPeerAdvertised_UsesTheHostInItsCertificate(string founded, string advertised)
    {
        _options.Cluster = [new(1, founded, 9401)];
        _options.PeerAdvertised = new(advertised, 9401);
        var bound = new IPEndPoint(IPAddress.Loopback, 1);

        await using var store = Open();

        Assert.Equal("127.0.0.1:9401", _options.ToBrokerInfo(bound, bound, bound, 1, store).PeerAddress);
    }

    private static TcpListener Listen(out ListenAddress address)
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        address = ListenAddress.Parse($"{listener.LocalEndpoint}");
        return listener;
    }

    /// <summary>Returns why the client's certificate was rejected, if the client stayed that long.</summary>
    private static async Task<string?> AcceptAsync(TcpListener listener, TlsSnapshot tls)
    {
        await using var transport = new ConnectionTransport(await listener.AcceptSocketAsync(Cancel));
        await Record.ExceptionAsync(() => transport.AddLayerAsync((raw, _, token) => TlsStream.AcceptAsync(raw, tls, token), null, Cancel));
        return (transport.Input as TlsStream)?.Rejection;
    }

    private CertificateStore Open() => new(_options, TimeProvider.System, NullLogger.Instance);
}
