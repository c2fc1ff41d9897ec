using System.Net;
using System.Net.Http.Json;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services.Authentication;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Redis;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Testing;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Tls;

/// <summary>The broker trusts its own intermediate and the company's root, and maps SPIFFE ids to users.</summary>
[Trait("Category", "Sweep")]
public sealed class CertificateLoginTests : IDisposable
{
    private readonly TestPki _pki = new();

    public void Dispose() => _pki.Dispose();

    [Fact]
    public async Task Certificate_OnEveryFrontEnd_LogsInAsTheSameUserOrNone()
    {
        await using var cluster = await StartClusterAsync(static login => (login.Amqp, login.Http) = (true, true));
        var security = cluster.Client.Admin.Security;
        await security.CreateUserAsync("ann", "password", cancellationToken: Cancellation);
        await security.CreateUserAsync("ops", "password", [SecurityNames.Admin], Cancellation);
        var acls = new[] { AclResourceType.Topic, AclResourceType.Subscription }
            .Select(static type => new AclEntry("User:ann", type, "ann", AclOperation.All) { IsPrefix = true });
        await security.AddAclsAsync(acls, Cancellation);
        (string User, X509Certificate2 Ca, bool LogsIn)[] cases =
        [
            ("ann", _pki.Ours, true),
            ("admin", _pki.Ours, true),
            ("ops", _pki.Ours, true),
            ("ann", _pki.Theirs, true),
            ("admin", _pki.Theirs, false),
            ("ops", _pki.Theirs, false),
            ("nobody", _pki.Ours, false),
            ("ann", _pki.Ca("CN=stranger", null), false),
        ];
        foreach (var (user, ca, logsIn) in cases)
        {
            Assert.Equal([logsIn, logsIn, logsIn], await TryEachAsync(cluster, Issue(user, ca), ca));
        }

        var ann = Issue("ann", _pki.Ours);
        using var http = CreateHttp(cluster, ann, _pki.Ours);
        Assert.Equal(HttpStatusCode.Created, await CreateTopicAsync(http, "ann1"));
        Assert.Equal(HttpStatusCode.Forbidden, await CreateTopicAsync(http, "other"));
        http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String("ops:password"u8));
        Assert.Equal(HttpStatusCode.Created, await CreateTopicAsync(http, "other"));
        http.DefaultRequestHeaders.Authorization = null;

        await using var amqp = await ConnectAmqpAsync(cluster, ann, _pki.Ours);
        await using var channel = await amqp.CreateChannelAsync(cancellationToken: Cancellation);
        await channel.QueueDeclareAsync("ann2", true, false, false, cancellationToken: Cancellation);
        await security.DeleteUserAsync("ann", Cancellation);
        await UntilAsync(() => Task.FromResult(!amqp.IsOpen));
        Assert.Equal(HttpStatusCode.Unauthorized, await CreateTopicAsync(http, "ann3"));
    }

    [Theory]
    [InlineData(true, HttpStatusCode.OK)]
    [InlineData(false, HttpStatusCode.Unauthorized)]
    public async Task Certificate_OnTheSchemaRegistry_LogsInIfThatIsEnabled(bool isEnabled, HttpStatusCode expected)
    {
        await using var cluster = await StartClusterAsync(login => login.SchemaRegistry = isEnabled);
        using var http = CreateHttp(cluster, Issue("admin", _pki.Ours), _pki.Ours);

        using var response = await http.GetAsync($"{cluster.RegistryUrl()}/subjects", Cancellation);

        Assert.Equal(expected, response.StatusCode);
    }

    [Fact]
    public async Task Certificate_OnTheRedisPort_LogsInUnlessAuthDoes()
    {
        await using var cluster = await StartClusterAsync(static login => login.Redis = true);
        await cluster.Client.Admin.Security.CreateUserAsync("ann", "password", cancellationToken: Cancellation);
        using var admin = await ConnectRedisAsync(cluster, "admin");
        using var ann = await ConnectRedisAsync(cluster, "ann");
        using var nobody = await ConnectRedisAsync(cluster, "nobody");
        var large = new string('x', 100_000);

        Assert.Equal(large, await admin.CallAsync("ECHO", large));
        Assert.Equal(
            ["admin", "+OK", "ann", "+RESET", "admin"],
            await admin.PipeAsync("ACL WHOAMI", "AUTH ann password", "ACL WHOAMI", "RESET", "ACL WHOAMI"));
        Assert.StartsWith("%[server redis", await ann.RunAsync("HELLO 3"));
        Assert.StartsWith("-NOPERM User:ann", await ann.RunAsync("XLEN a"));
        Assert.Matches("^-NOAUTH .*which is not a user", await nobody.RunAsync("PING"));
        Assert.Equal(["+OK", "ann"], await nobody.PipeAsync("AUTH ann password", "ACL WHOAMI"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Certificate_ByDefaultOrWithLoginOff_LogsInOnlyOnTheClientPortOrNowhere(bool isDefault)
    {
        await using var cluster = await StartClusterAsync(
            login => (login.Enabled, login.Amqp, login.Http) = (isDefault, !isDefault, !isDefault));

        Assert.Equal([isDefault, false, false], await TryEachAsync(cluster, Issue("admin", _pki.Ours), _pki.Ours));
    }

    [Fact]
    public async Task Certificate_FromAnotherIntermediate_EndsWithAnyAdminRightsAndIsAuditedWithTheReason()
    {
        const string Reason = "an intermediate CA that is not in Tls.CaFile";
        await using var cluster = await StartClusterAsync(static login => (login.Amqp, login.Http) = (true, true));
        await cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Tenants, Cancellation);
        var (admin, security) = (cluster.Client.Admin, cluster.Client.Admin.Security);
        AclEntry alter = new("User:alter", AclResourceType.Cluster, SecurityNames.Any, AclOperation.Alter);
        var byRole = alter with { Principal = "Role:role", Operation = AclOperation.All, Host = "192.0.2.1" };
        Dictionary<string, Func<Task>> grants = new()
        {
            ["alter"] = () => security.AddAclsAsync([alter], Cancellation),
            ["role"] = () => security.AddAclsAsync([byRole], Cancellation),
            ["tenant"] = () =>
                admin.Tenants.CreateAsync("a", new() { Administrators = ["User:tenant"] }, null, Cancellation),
        };
        foreach (var (user, grant) in grants)
        {
            await security.CreateUserAsync(user, "password", [user], Cancellation);
            var certificate = Issue(user, _pki.Theirs);
            await using var client = Connect(cluster, certificate, _pki.Theirs);
            await using var amqp = await ConnectAmqpAsync(cluster, certificate, _pki.Theirs);
            await client.Admin.ListTopicsAsync(Cancellation);
            Assert.DoesNotContain(false, await TryEachAsync(cluster, certificate, _pki.Theirs));

            await grant();
            await cluster.SyncAsync();

            var error = await Assert.ThrowsAsync<ClusterLogException>(
                () => client.Admin.Security.CreateUserAsync("a.new", "password", [], Cancellation));
            Assert.Contains(Reason, error.Message);
            Assert.DoesNotContain(true, await TryEachAsync(cluster, certificate, _pki.Theirs));
            Assert.DoesNotContain(false, await TryEachAsync(cluster, Issue(user, _pki.Ours), _pki.Ours));
            await UntilAsync(() => Task.FromResult(!amqp.IsOpen));
        }

        // Only the native port sees these two.
        var stranger = _pki.Ca("CN=stranger", null);
        foreach (var (ca, reason) in new[] { (_pki.Ours, "which is not a user"), (stranger, "does not lead to") })
        {
            await using var client = Connect(cluster, Issue("nobody", ca), ca);
            var error = await Assert.ThrowsAsync<ClusterLogException>(() => client.Admin.ListTopicsAsync(Cancellation));
            Assert.Contains(reason, error.Message);
            await UntilAsync(() => IsAuditedAsync(cluster, reason));
        }
    }

    [Fact]
    public async Task OidcCaFile_Unusable_StopsTheStart()
    {
        var options = new BrokerOptions { Authentication = { Mode = AuthenticationMode.Required } };
        var oidc = options.Authentication.Oidc;
        (oidc.Issuer, oidc.CaFile) = ("https://127.0.0.1", _pki.Bundle(_pki.Root));
        IssuerClient.CheckCaFile(options);

        await File.WriteAllTextAsync(oidc.CaFile, "damaged", Cancellation);

        var error = Assert.Throws<IOException>(() => IssuerClient.CheckCaFile(options));
        Assert.Contains("Authentication.Oidc.CaFile", error.Message);
    }

    private static async Task<bool> IsAuditedAsync(GatewayCluster cluster, string text)
    {
        var options = new ConsumeOptions { Topic = "__audit", From = StartPosition.Earliest, UntilEnd = true };
        return cluster.Brokers[0].Metadata.Snapshot.Topics.ContainsKey(options.Topic)
            && (await cluster.Client.ConsumeAsync(options, Cancellation).ToListAsync(Cancellation))
                .Exists(one => Encoding.UTF8.GetString(one.Value!.Value.Span).Contains(text, StringComparison.Ordinal));
    }

    private static async Task<HttpStatusCode> CreateTopicAsync(HttpClient http, string name)
    {
        using var response = await http.PostAsJsonAsync("topics", new { name }, Cancellation);
        return response.StatusCode;
    }

    private X509Certificate2 Issue(string user, X509Certificate2 ca) =>
        _pki.Issue("CN=admin", ca, TestPki.Names($"spiffe://shop/{user}"));

    private Task<GatewayCluster> StartClusterAsync(Action<CertificateLoginSettings> configure) => StartAsync(
        1,
        options =>
        {
            var tls = options.Tls;
            (tls.CertificateFile, tls.KeyFile) = (_pki.Identity(_pki.Broker(_pki.Ours), _pki.Ours), string.Empty);
            (tls.CaFile, options.Web.Mode) = (_pki.Bundle(_pki.Ours, _pki.Root), WebMode.Api);
            (tls.Login.UserFrom, tls.Login.UserRules) = (CertificateField.Uri, @"RULE:spiffe:\/\/shop\/(.*)/$1/");
            configure(tls.Login);
        },
        isSecure: true);

    /// <summary>Whether the certificate logs in with the native protocol, AMQP and HTTP.</summary>
    private Task<bool[]> TryEachAsync(GatewayCluster cluster, X509Certificate2 certificate, X509Certificate2 ca)
    {
        return Task.WhenAll(TryNativeAsync(), TryAmqpAsync(), TryHttpAsync());

        async Task<bool> TryNativeAsync()
        {
            await using var client = Connect(cluster, certificate, ca);
            var error = await Record.ExceptionAsync(() => client.Admin.ListTopicsAsync(Cancellation));
            Assert.True(error is null or ClusterLogException { IsTransient: false }, $"{error}");
            return error is null;
        }

        async Task<bool> TryAmqpAsync()
        {
            var error = await Record.ExceptionAsync(
                async () => await (await ConnectAmqpAsync(cluster, certificate, ca)).DisposeAsync());
            Assert.True(error is null or BrokerUnreachableException, $"{error}");
            return error is null;
        }

        async Task<bool> TryHttpAsync()
        {
            using var http = CreateHttp(cluster, certificate, ca);
            using var response = await http.GetAsync("topics", Cancellation);
            Assert.True(response.StatusCode is HttpStatusCode.OK or HttpStatusCode.Unauthorized, $"{response}");
            return response.IsSuccessStatusCode;
        }
    }

    private ClusterLogClient Connect(GatewayCluster cluster, X509Certificate2 certificate, X509Certificate2 ca) =>
        new(new()
        {
            Bootstrap = [$"{cluster.Brokers[0].ClientEndPoint}"],
            Tls = new() { CaFile = _pki.Bundle(_pki.Ours), CertificateFile = _pki.Identity(certificate, ca) },
        });

    private HttpClient CreateHttp(GatewayCluster cluster, X509Certificate2 certificate, X509Certificate2 ca)
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.ClientCertificateContext = SslStreamCertificateContext.Create(certificate, [ca], true);
        handler.SslOptions.RemoteCertificateValidationCallback = IsBroker;
        return new(handler) { BaseAddress = new($"https://{cluster.Brokers[0].HttpEndPoint}/api/v1/") };
    }

    private Task<IConnection> ConnectAmqpAsync(
        GatewayCluster cluster, X509Certificate2 certificate, X509Certificate2 ca) =>
        new ConnectionFactory
        {
            HostName = Host,
            Port = cluster.AmqpPort(),
            AuthMechanisms = [new ExternalMechanismFactory()],
            AutomaticRecoveryEnabled = false,
            Ssl = new(Host, enabled: true)
            {
                ClientCertificateContext = SslStreamCertificateContext.Create(certificate, [ca], true),
                CertificateValidationCallback = IsBroker,
            },
        }.CreateConnectionAsync(Cancellation);

    private async Task<RespClient> ConnectRedisAsync(GatewayCluster cluster, string user)
    {
        var tls = new SslStream(await RespClient.OpenAsync(cluster), leaveInnerStreamOpen: false, IsBroker);
        var identity = SslStreamCertificateContext.Create(Issue(user, _pki.Ours), [_pki.Ours], true);
        await tls.AuthenticateAsClientAsync(
            new() { TargetHost = Host, ClientCertificateContext = identity }, Cancellation);
        return new(tls);
    }

    private bool IsBroker(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        certificate?.Issuer == _pki.Ours.Subject;
}
