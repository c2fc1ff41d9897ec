using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Gateways.Tests.Contract;

/// <summary>A user with all rights on the names that start with its own, and the drivers that it has opened.</summary>
internal sealed class ContractUser(GatewayCluster cluster, Credentials credentials, AccessKey key) : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly CancellationTokenSource _timeout = new(2 * Patience);
    private readonly List<IQueueDriver> _drivers = [];

    /// <summary>The protocols under contract. A new front end adds a row.</summary>
    public static IReadOnlyDictionary<string, Func<ContractUser, IQueueDriver>> Protocols { get; } =
        new Dictionary<string, Func<ContractUser, IQueueDriver>>
        {
            ["native"] = static user => new NativeDriver(user),
            ["http"] = static user => new HttpDriver(user),
            ["amqp"] = static user => new AmqpDriver(user),
            ["pubsub"] = static user => new PubSubDriver(user),
            ["sqs"] = static user => new SqsDriver(user),
        };

    /// <summary>Also Redis, whose consumers claim pending entries instead of holding leases.</summary>
    public static IEnumerable<string> ProtocolsAndRedis => Protocols.Keys.Append("redis");

    public GatewayCluster Cluster => cluster;

    public Credentials Credentials => credentials;

    public AccessKey Key => key;

    public string Name => credentials.User!;

    public CancellationToken Token => _timeout.Token;

    public static async Task<ContractUser> CreateAsync(SecureCluster secure)
    {
        var (name, security) = ($"user{Guid.NewGuid():N}", secure.Admin.Security);
        var credentials = await secure.CreateUserAsync(name);
        var snsTopics = new AclEntry($"User:{name}", AclResourceType.Topic, $"sns.{name}", AclOperation.All);
        await security.AddAclsAsync([snsTopics with { IsPrefix = true }]);
        var key = await security.CreateAccessKeyAsync(name);
        await secure.Cluster.SyncAsync();
        return new(secure.Cluster, credentials, key);
    }

    public IQueueDriver Open(string protocol)
    {
        _drivers.Add(protocol == "redis" ? new RedisDriver(this) : Protocols[protocol](this));
        return _drivers[^1];
    }

    public HttpClient CreateHttpClient() => new(new SocketsHttpHandler
    {
        UseProxy = false,
        SslOptions = { RemoteCertificateValidationCallback = IsTrusted },
    });

    /// <summary>Accepts the certificates that the cluster's CA has signed.</summary>
    public bool IsTrusted(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        chain!.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.ImportFromPemFile(cluster.CaFile!);
        return chain.Build((X509Certificate2)certificate!);
    }

    public async ValueTask DisposeAsync()
    {
        await _timeout.CancelAsync();
        await Task.WhenAll(_drivers.Select(static driver => driver.DisposeAsync().AsTask()));
        _timeout.Dispose();
    }
}
