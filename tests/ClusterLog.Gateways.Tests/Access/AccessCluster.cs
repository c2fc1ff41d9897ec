using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Client.Testing.Brokers;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Kafka;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Gateways.Tests.Access;

/// <summary>One secure broker with every front end. <see cref="User"/> has whatever was granted last.</summary>
public sealed class AccessCluster : IAsyncLifetime
{
    /// <summary>Members that tests leave behind must not expire during a check that nothing changes.</summary>
    public const int SessionMs = 1_800_000;

    internal const string User = "ann";

    /// <summary>Never has a right.</summary>
    internal const string Stranger = "eve";

    /// <summary>Administers a tenant that has none of the scene's resources.</summary>
    internal const string OtherAdministrator = "bob";

    internal const string Password = "a password for tests";

    private readonly ReservedPort _kafkaPort = new();
    private readonly ReservedPort _pushPort = new();
    private readonly Dictionary<string, ScramPassword> _passwords = [];
    private AclEntry[] _granted = [];

    internal static CancellationToken Token => TestContext.Current.CancellationToken;

    internal GatewayCluster Gateways { get; private set; } = null!;

    internal BrokerHost Host => Gateways.Brokers[0];

    internal IServiceProvider Services => Gateways.Services[0];

    internal KafkaProtocol Kafka { get; private set; } = null!;

    internal AccessScene Scene { get; private set; } = null!;

    /// <summary>The endpoint of the queue "b-shop-push", which is no canary.</summary>
    internal string PushUrl => $"http://{GatewayCluster.Host}:{_pushPort.Number}/in";

    internal HttpClient Http { get; private set; } = null!;

    internal Dictionary<string, AccessKey> Keys { get; } = [];

    /// <summary>Describe on the cluster reveals all names, and Alter includes it.</summary>
    internal bool HasClusterRight => Array.Exists(_granted, static acl => acl.ResourceType == AclResourceType.Cluster);

    private SecurityAdmin Security => Gateways.Client.Admin.Security;

    public async ValueTask InitializeAsync()
    {
        _kafkaPort.AllowListener();
        Gateways = await GatewayCluster.StartAsync(1, Configure, isSecure: true, services => Kafka = new(services));
        await Host.WaitForFeatureLevelAsync(FeatureLevel.Tenants, Token);
        await Security.CreateUserAsync(AccessScene.Creator, Password, ["admin"], Token);
        foreach (var user in new[] { User, Stranger, OtherAdministrator })
        {
            await Security.CreateUserAsync(user, Password, [], Token);
            Keys[user] = await Security.CreateAccessKeyAsync(user, Token);
            _passwords[user] = new(ScramMechanism.Sha256, Password);
        }

        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.ImportFromPemFile(Gateways.CaFile!);
        Http = new(new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            UseCookies = false,
            MaxResponseDrainSize = 0,
            SslOptions = { CertificateChainPolicy = policy },
        });
        var creator = Gateways.Connect(new() { User = AccessScene.Creator, Password = Password });
        Scene = new(Host, creator, new($"http://{GatewayCluster.Host}:{_pushPort.Number}/{AccessScene.Canary}"));
        await Scene.CreateAsync();
        await Scene.Admin.Queues.CreateAsync("b-shop-push", cancellationToken: Token);
        await Scene.Admin.Push.SetAsync("b-shop-push", new(new Uri(PushUrl)), cancellationToken: Token);
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await Scene.DisposeAsync();
        await Gateways.DisposeAsync();
        _kafkaPort.Dispose();
        _pushPort.Dispose();
    }

    internal static AuthenticationHeaderValue Basic(string user) =>
        new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{Password}")));

    internal ScramClient NewLogin(string user) => new(user, _passwords[user], "a-nonce-for-tests");

    /// <summary>Replaces the user's rights. See <see cref="Operation.Rights"/>.</summary>
    internal async Task GrantAsync(IEnumerable<string> rights)
    {
        AclEntry[] wanted = [.. rights.Select(static right => Parse(right.Split(' ')))];
        if (_granted.Except(wanted).ToArray() is [_, ..] revoked)
        {
            await Security.RemoveAclsAsync(revoked, Token);
        }

        if (wanted.Except(_granted).ToArray() is [_, ..] added)
        {
            await Security.AddAclsAsync(added, Token);
        }

        _granted = wanted;
    }

    private static AclEntry Parse(string[] words) => new(
        $"User:{User}",
        Enum.Parse<AclResourceType>(words[1]),
        words[2].TrimEnd('+'),
        Enum.Parse<AclOperation>(words[0]))
    {
        IsPrefix = words[2].EndsWith('+'),
    };

    private void Configure(BrokerOptions options)
    {
        options.Tls.ClientMode = TlsMode.Optional;
        options.Kafka.Listen = new(GatewayCluster.Host, _kafkaPort.Number);
        options.Web.Mode = WebMode.Console;
        options.Authorization.ProtectMetrics = MetricsProtection.All;
        options.Push.AllowedDestinations = $"{GatewayCluster.Host}:{_pushPort.Number}";
        options.Groups.Coordinators = 1;
        options.Groups.KafkaSession = TimeSpan.FromMilliseconds(SessionMs);

        // The audit topic would appear in the middle of a check that nothing changes.
        options.Audit.Enabled = false;
    }
}
