using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Protocol.Security;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging;
using static ClusterLog.Broker.Tests.Foundation.Tls.Handshakes;

namespace ClusterLog.Broker.Tests.Foundation.Tls;

/// <summary>A broker whose certificate is from the intermediate "ours", which has the sibling "theirs".</summary>
public sealed class CompanyPkiTests : IDisposable
{
    private const string Untrusted = "does not lead to a trusted";
    private const string Unlisted = "an intermediate CA that is not in Tls.CaFile";

    private readonly TestPki _pki = new();
    private readonly Warnings _warnings = [];
    private readonly BrokerOptions _options = new()
    {
        BrokerId = 1,
        Authentication = { Mode = AuthenticationMode.Required },
        Tls = { ClientMode = TlsMode.Required, PeerMode = TlsMode.Required, ReloadInterval = TimeSpan.FromDays(1) },
    };

    public CompanyPkiTests() =>
        (Settings.CertificateFile, Settings.CaFile) = (BrokerOf(_pki.Ours), _pki.Bundle(_pki.Ours));

    private TlsSettings Settings => _options.Tls;

    public void Dispose() => _pki.Dispose();

    [Theory]
    [InlineData("ours", Untrusted, Untrusted, Untrusted, 0, 0)]
    [InlineData("ours root", Unlisted, null, null, 0, 2)]
    [InlineData("root", Unlisted, null, null, 2, 4)]
    [InlineData("ours theirs root", null, null, null, 0, 0)]
    public async Task OtherIntermediate_ByCaFile_IsRefusedOrWarnedOf(
        string listed, string? asAdmin, string? asUser, string? asPeer, int warningsAtStart, int warningsAtEnd)
    {
        X509Certificate2[] cas = [_pki.Root, _pki.Ours, _pki.Theirs];
        Settings.CaFile = _pki.Bundle([.. cas.Where(ca => listed.Split(' ').Contains(ca.Subject[3..]))]);
        await using var store = Open();
        Assert.Null(await RefuseAdminAsync(store, _pki.Ours));
        await AssertPeerAsync(store, _pki.Ours, null);
        Assert.Equal(warningsAtStart, _warnings.Count);

        AssertVerdict(asAdmin, await RefuseAdminAsync(store, _pki.Theirs));
        AssertVerdict(asUser, (await LogInAsync(store, "CN=ann", _pki.Theirs))!.Refusal);
        AssertVerdict(asUser, (await LogInAsync(store, "CN=bob", _pki.Theirs))!.Refusal);
        await AssertPeerAsync(store, _pki.Theirs, asPeer);
        Assert.Equal(warningsAtEnd, _warnings.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Member_FromASecondIntermediate_IsRefusedOnlyByTheStrictFiles(bool isStrict)
    {
        Settings.CaFile = _pki.Bundle(_pki.Ours, _pki.Root);
        Settings.PeerCaFile = Settings.ServerCaFile = isStrict ? Settings.CaFile : string.Empty;
        await using var store = Open();

        await AssertPeerAsync(store, _pki.Theirs, isStrict ? "not in Tls.PeerCaFile" : null);
        AssertVerdict(isStrict ? "not in Tls.ServerCaFile" : null, await DialAsync(store, BrokerOf(_pki.Theirs)));
        Assert.Equal(!isStrict, _warnings.Exists(static one => one.Contains("intermediates in Tls.PeerCaFile")));
        Assert.Equal(!isStrict, _warnings.Exists(static one => one.Contains("intermediates in Tls.ServerCaFile")));
    }

    [Fact]
    public async Task Renewal_UnderANewIntermediate_WarnsAndTheRefusalSaysWhatToAdd()
    {
        Settings.CaFile = _pki.Bundle(_pki.Root);
        await using var store = Open();
        var start = _pki.Ours.GetCertHash(HashAlgorithmName.SHA256).Take(4).Select(static one => $"{one:X2}");
        var issuer = $"'CN=ours' (SHA-256 fingerprint {string.Join(':', start)}...)";

        foreach (var ca in new[] { _pki.Ours, _pki.Theirs })
        {
            File.Copy(BrokerOf(ca), Settings.CertificateFile, overwrite: true);
            store.Reload();
        }

        Assert.Contains(issuer, Assert.Single(_warnings, static one => one.Contains("has a new issuer")));
        var refusal = await RefuseAdminAsync(store, _pki.Ours);
        Assert.Contains(issuer, refusal);
        Assert.EndsWith("append its certificate to Tls.CaFile on every broker", refusal);

        File.AppendAllText(Settings.CaFile, _pki.Ours.ExportCertificatePem());
        store.Reload();
        Assert.Null(await RefuseAdminAsync(store, _pki.Ours));
    }

    [Fact]
    public async Task Broker_WithItsIntermediateOnlyInTheCaFile_SendsIt()
    {
        Settings.CertificateFile = _pki.Identity(_pki.Broker(_pki.Ours));
        await using var store = Open();

        Assert.Null((await RunAsync(store.AcceptAsync, DialWith(_pki.Bundle(_pki.Root)))).Rejection);
    }

    [Fact]
    public async Task User_WithoutASubject_IsMappedByTheManualsRuleOrNamedInTheRefusal()
    {
        Settings.Login.UserFrom = CertificateField.Uri;
        Settings.Login.UserRules = @"RULE:spiffe:\/\/shop\/ns\/([\w-]+)\/sa\/([\w.-]+)/$1.$2/";
        await using var store = Open();

        Assert.Equal("eu-prod.billing-api", Map("spiffe://shop/ns/eu-prod/sa/billing-api").User);
        Assert.Equal(
            "certificate 'a.invalid, spiffe://b/c' does not identify a user: "
            + "Tls.Login.UserRules find no user for 'spiffe://b/c'",
            Map("a.invalid", "spiffe://b/c").Refusal);

        CertificateLogin Map(params string[] names) =>
            store.Logins.Map(new(_pki.Issue(string.Empty, _pki.Ours, TestPki.Names(names)), [_pki.Ours], null));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Join_FromAnotherIntermediate_IsRefusedEvenWithOnlyTheRoot(bool listsOurs)
    {
        Settings.CaFile = listsOurs ? _pki.Bundle(_pki.Ours, _pki.Root) : _pki.Bundle(_pki.Root);
        await using var store = Open();
        var peers = new PeerTls(store);
        foreach (var ca in new[] { _pki.Ours, _pki.Theirs })
        {
            var (_, accepted) = await RunAsync(peers.Layer, DialWith(Settings.CaFile, BrokerOf(ca)));
            AssertVerdict(ca == _pki.Ours ? null : Unlisted, peers.Refuse(accepted, "127.0.0.1", isJoining: true));
        }
    }

    [Fact]
    public async Task Admin_FromAnIntermediateBelowTheBrokersIssuer_LogsInWithAWarning()
    {
        (Settings.CertificateFile, Settings.CaFile) = (BrokerOf(_pki.Root), _pki.Bundle(_pki.Root));
        await using var store = Open();

        Assert.Null(await RefuseAdminAsync(store, _pki.Theirs));
        Assert.Contains("'CN=theirs'", Assert.Single(_warnings));
    }

    [Fact]
    public async Task SeparateFiles_EachServeOnlyTheirPurpose_AndAreReloaded()
    {
        var (clients, servers) = (_pki.Ca("CN=clients", null), _pki.Issue("CN=servers", null, (-1, 2), TestPki.IsCa()));
        (Settings.CaFile, Settings.PeerCaFile) = (_pki.Bundle(_pki.Theirs), _pki.Bundle(_pki.Ours));
        (Settings.ClientCaFile, Settings.ServerCaFile) = (_pki.Bundle(clients), _pki.Bundle(_pki.Ours, servers));
        await using var store = Open();
        foreach (var ca in new[] { clients, servers, _pki.Theirs })
        {
            await AssertTrustAsync(ca, asClient: ca == clients, asPeer: false, asServer: ca == servers);
        }

        await AssertTrustAsync(_pki.Ours, asClient: false, asPeer: true, asServer: true);
        Assert.Contains(("ca", new DateTimeOffset(servers.NotAfter).ToUnixTimeSeconds()), store.GetExpiries());

        foreach (var file in new[] { Settings.ClientCaFile, Settings.PeerCaFile, Settings.ServerCaFile })
        {
            var before = store.Trust;
            File.WriteAllText(file, "damaged");
            store.Reload();
            Assert.Same(before, store.Trust);
            Assert.Contains(file, store.ReloadError);
            Assert.Contains(file, Assert.Throws<IOException>(Open).Message);
            File.Copy(_pki.Bundle(_pki.Ours, _pki.Theirs), file, overwrite: true);
            store.Reload();
        }

        await AssertTrustAsync(_pki.Theirs, asClient: true, asPeer: true, asServer: true);

        async Task AssertTrustAsync(X509Certificate2 ca, bool asClient, bool asPeer, bool asServer)
        {
            AssertVerdict(asClient ? null : Untrusted, (await LogInAsync(store, "CN=ann", ca))!.Refusal);
            await AssertPeerAsync(store, ca, asPeer ? null : Untrusted);
            AssertVerdict(asServer ? null : Untrusted, await DialAsync(store, BrokerOf(ca)));
        }
    }

    [Fact]
    public async Task IssuersFile_AdmitsDirectIssuersByKey_AndIsReloaded()
    {
        (Settings.CaFile, Settings.Login.IssuersFile) = (_pki.Bundle(_pki.Root), _pki.Bundle(_pki.Ours, _pki.Root));
        await using var store = Open();

        Assert.Null((await LogInAsync(store, "CN=ann", _pki.Ours))!.Refusal);
        foreach (var ca in new[] { _pki.Theirs, _pki.Ca(_pki.Ours.Subject, _pki.Root) })
        {
            Assert.NotNull((await LogInAsync(store, "CN=ann", ca))!.Refusal);
        }

        File.Copy(_pki.Bundle(_pki.Theirs), Settings.Login.IssuersFile, overwrite: true);
        store.Reload();
        Assert.Null(await RefuseAdminAsync(store, _pki.Theirs));
        Assert.Contains("not in Tls.Login.IssuersFile", (await LogInAsync(store, "CN=ann", _pki.Ours))!.Refusal);

        Settings.Login.IssuersFile = Settings.CertificateFile;
        Assert.Contains("is not a CA", Assert.Throws<IOException>(Open).Message);
    }

    [Fact]
    public async Task LoginOff_AsksNoClientForACertificate_ButStillPeers()
    {
        Settings.Login.Enabled = false;
        await using var store = Open();

        Assert.Null(await LogInAsync(store, "CN=admin", _pki.Ours));
        await AssertPeerAsync(store, _pki.Ours, null);
    }

    [Fact]
    public async Task NoClientCa_AsksNoClientForACertificate()
    {
        (Settings.PeerCaFile, Settings.CaFile) = (Settings.CaFile, string.Empty);
        await using var store = Open();

        Assert.Null(await LogInAsync(store, "CN=admin", _pki.Ours));
    }

    [Theory]
    [InlineData("CommonName", "DEFAULT", "Ann")]
    [InlineData("CommonName", "RULE:A/x/", "")]
    [InlineData("Subject", "DEFAULT", @"CN=Ann,OU=a\,CN\=admin,O=Shop,1.2.840.113549.1.9.1=#1603614062,C=DE")]
    [InlineData("Subject", "RULE:^CN=(.*?),OU=Service.*$/$1/, RULE:^.*CN=([a-zA-Z]*).*$/$1@shop/L,DEFAULT", "ann@shop")]
    [InlineData("Dns", "DEFAULT", "one.invalid")]
    [InlineData("Dns", @"RULE:(?<app>\w+)\.shop\.invalid/${app}/U", "TWO")]
    [InlineData("Uri", @"RULE:spiffe:\/\/shop\/ns\/(\w+)\/sa\/(\w+)/$1\/$2\$/", "prod/billing$")]
    [InlineData("Uri", @"RULE:spiffe:\/\/other\/.*/admin/", "")]
    [InlineData("Email", "RULE:(.*)@shop.invalid/$1/", "ann")]
    public async Task User_ByFieldAndRules_IsMapped(string field, string rules, string user)
    {
        (Settings.Login.UserFrom, Settings.Login.UserRules) = (Enum.Parse<CertificateField>(field), rules);
        await using var store = Open();
        var names =
            TestPki.Names("one.invalid", "two.shop.invalid", "spiffe://shop/ns/prod/sa/billing", "ann@shop.invalid");

        var login = await LogInAsync(store, "CN=Ann, OU=\"a,CN=admin\", O=Shop, E=a@b, C=DE", _pki.Ours, names);

        Assert.Equal((user, user.Length == 0), (login!.User, login.Refusal is not null));
    }

    [Fact]
    public async Task User_OfAmbiguousOrRandomNames_IsRefusedOrRead()
    {
        Settings.Login.UserFrom = CertificateField.Uri;
        await using var store = Open();
        Assert.Empty(CertificateNames.Read(_pki.Issue("CN=a, CN=b", null), CertificateField.CommonName));
        for (var seed = 0; seed < 50; seed++)
        {
            var (random, names) = (new Random(seed), TestPki.Names("spiffe://a/b", "a.invalid").RawData);
            names[random.Next(names.Length)] = (byte)random.Next(256);
            var certificate = _pki.Issue("CN=admin", _pki.Ours, new X509Extension("2.5.29.17", names, false));
            var login = store.Logins.Map(new(certificate, [_pki.Ours], null));
            Assert.True(login.User != "admin" && (login.User.Length == 0) == (login.Refusal is not null), $"{seed}");
        }
    }

    [Fact]
    public async Task Gateways_WithoutTheServersCaInAnyFile_TrustTheBrokersOwnIssuer()
    {
        (Settings.PeerMode, Settings.CaFile) = (TlsMode.Off, _pki.Bundle(_pki.Ca("CN=clients", null)));
        await using var store = Open();

        Assert.Null(await DialAsync(store, BrokerOf(_pki.Ours)));
        Assert.Contains(Untrusted, await DialAsync(store, BrokerOf(_pki.Theirs)));
        var elsewhere = _pki.Identity(_pki.Issue("CN=x", _pki.Ours, TestPki.Names("elsewhere.invalid")));
        Assert.Contains("not valid for host", await DialAsync(store, elsewhere));
    }

    [Fact]
    public async Task Gateways_WithNoWayToVerifyOtherBrokers_ReachTheirOwnOrStopTheStart()
    {
        (Settings.PeerMode, Settings.CaFile, _options.Web.Mode) = (TlsMode.Off, string.Empty, WebMode.Api);
        Settings.CertificateFile = _pki.Identity(_pki.Broker(_pki.Root));
        await using var store = Open();

        Assert.Null(await DialAsync(store, Settings.CertificateFile));
        Assert.Contains(Untrusted, await DialAsync(store, BrokerOf(_pki.Root)));
        Assert.Contains("Tls.ServerCaFile", Assert.Single(_warnings));

        _options.Join = [new("127.0.0.1", 1)];
        Assert.Contains("Tls.ServerCaFile", Assert.Throws<IOException>(Open).Message);
        (_options.Join, Settings.ServerCaFile) = ([], _pki.Bundle(_pki.Theirs));
        Assert.Contains("Tls.ServerCaFile", Assert.Throws<IOException>(Open).Message);
    }

    private async Task<CertificateLogin?> LogInAsync(
        CertificateStore store, string subject, X509Certificate2 ca, params X509Extension[] extensions)
    {
        var identity = _pki.Identity(_pki.Issue(subject, ca, extensions), ca);
        var (rejection, accepted) = await RunAsync(store.AcceptAsync, DialWith(_pki.Bundle(_pki.Root), identity));
        Assert.Null(rejection);
        return accepted!.Presented is { } client ? store.Logins.Map(client) : null;
    }

    private async Task<string?> RefuseAdminAsync(CertificateStore store, X509Certificate2 ca)
    {
        var login = (await LogInAsync(store, "CN=admin", ca))!;
        return login.Refusal ?? login.AdminRefusal;
    }

    /// <summary>Checks both directions.</summary>
    private async Task AssertPeerAsync(CertificateStore store, X509Certificate2 ca, string? reason)
    {
        var (peers, other) = (new PeerTls(store), BrokerOf(ca));
        var (_, accepted) = await RunAsync(peers.Layer, DialWith(_pki.Bundle(_pki.Root), other));
        var (rejection, _) =
            await RunAsync(ServeWith(null, other), (host, port, token) => peers.ConnectAsync(new(host, port), token));

        AssertVerdict(reason, peers.Refuse(accepted, "127.0.0.1", isJoining: false));
        AssertVerdict(reason, rejection);
    }

    private async Task<string?> DialAsync(CertificateStore store, string server)
    {
        var (rejection, accepted) = await RunAsync(ServeWith(_pki.Bundle(_pki.Root), server), store.ClientDialer!);
        Assert.Null(accepted?.Presented);
        return rejection;
    }

    private string BrokerOf(X509Certificate2 ca) => _pki.Identity(_pki.Broker(ca), ca);

    private CertificateStore Open() => new(_options, TimeProvider.System, _warnings);

    private sealed class Warnings : List<string>, ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => Add(formatter(state, exception));

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;
    }
}
