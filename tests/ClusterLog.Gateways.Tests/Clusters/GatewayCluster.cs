using System.Collections.Concurrent;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Connections;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Client.Testing.Brokers;
using ClusterLog.Features;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Server.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Gateways.Tests.Clusters;

/// <summary>Brokers in this process, with the gateways wired as the server does. Brokers are numbered from 1.</summary>
internal sealed class GatewayCluster : IAsyncDisposable
{
    public const string Host = "127.0.0.1";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-gateway-");
    private readonly ConcurrentBag<IDisposable> _owned = [];

    public List<BrokerHost> Brokers { get; } = [];

    /// <summary>The gateways' services of each broker.</summary>
    public List<IServiceProvider> Services { get; } = [];

    /// <summary>A native client, logged in as <c>admin</c> if the cluster is secure.</summary>
    public ClusterLogClient Client { get; private set; } = null!;

    /// <summary>Null unless the cluster is secure.</summary>
    public string? CaFile
    {
        get => field ?? (Brokers[0].Options.Tls.CaFile is { Length: > 0 } file ? file : null);
        private init;
    }

    public string AdminPassword => File.ReadAllText(Brokers[0].Options.Authentication.AdminPasswordFile!).Trim();

    public static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <param name="count">The number of brokers.</param>
    /// <param name="configure">Changes each broker's options.</param>
    /// <param name="isSecure">Turns on TLS, logins, ACLs and audit.</param>
    /// <param name="kafka">Serves the Kafka listener, if one is configured.</param>
    /// <param name="caFile">What clients trust; default: the brokers' Tls.CaFile.</param>
    /// <param name="loggers">Takes the brokers' logs; default: none.</param>
    public static async Task<GatewayCluster> StartAsync(
        int count,
        Action<BrokerOptions>? configure = null,
        bool isSecure = false,
        Func<ClientServices, IClientProtocol>? kafka = null,
        string? caFile = null,
        ILoggerFactory? loggers = null)
    {
        var cluster = new GatewayCluster { CaFile = caFile };
        var members = Enumerable.Range(1, count).Select(id => new PeerAddress(id, Host, cluster.ReservePort())).ToList();
        var brokers = members.ConvertAll(member => new BrokerOptions
        {
            BrokerId = member.BrokerId,
            ClusterName = "gateways",
            Cluster = members,
            ClientListen = new(Host, cluster.ReservePort()),
            PeerListen = member.ToListenAddress(),
            HttpListen = new(Host, 0),
            DataDirectory = Path.Combine(cluster._folder.FullName, $"broker-{member.BrokerId}"),
            Shards = 1,
            Topics = { PartitionsDefault = 1 },
            Raft = { TickInterval = TimeSpan.FromMilliseconds(count == 1 ? 10 : 100) },
            Storage = { WalFileBytes = 20L << 20, WalSpareFilesMax = 1, SkipsSync = true },
            Amqp =
            {
                Listen = new(Host, cluster.ReservePort()),
                Management = { Listen = new(Host, cluster.ReservePort()) },
            },
            Aws = { Listen = new(Host, cluster.ReservePort()) },
            SchemaRegistry = { Listen = new(Host, cluster.ReservePort()) },
            Redis = { Listen = new(Host, cluster.ReservePort()) },
            PubSub = { Listen = new(Host, cluster.ReservePort()) },
        });
        if (isSecure)
        {
            new DevSecurity(cluster._folder.FullName, brokers).Enable(TimeProvider.System);
        }

        foreach (var options in brokers)
        {
            SteadyLeaders.Apply(options);
            configure?.Invoke(options);
            WebHosting.AddTo(options);
            RedriveHosting.AddTo(options);
            GatewayHosting.AddTo(options);
            options.MapHttp += application => cluster.Services.Add(application.Services);
            cluster.Brokers.Add(await BrokerHost.StartAsync(
                options, BrokerFeatures.All,
                loggers ?? NullLoggerFactory.Instance, TimeProvider.System, Cancellation,
                kafka: kafka));
        }

        foreach (var broker in cluster.Brokers)
        {
            await broker.WaitUntilReadyAsync(Cancellation);
            await broker.WaitForFeatureLevelAsync(FeatureLevel.Gateways, Cancellation);
            await UntilAsync(() => Task.FromResult(!isSecure || !broker.Metadata.Snapshot.Security.Users.IsEmpty));
        }

        cluster.Client = cluster.Connect(isSecure ? new() { User = "admin", Password = cluster.AdminPassword } : new());
        return cluster;
    }

    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (!await condition())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, timeout.Token);
        }
    }

    public int AmqpPort(int broker = 1) => Brokers[broker - 1].Options.Amqp.Listen!.Port;

    public string ManagementUrl(int broker = 1) =>
        $"{(CaFile is null ? "http" : "https")}://{Brokers[broker - 1].Options.Amqp.Management.Listen}";

    public string RegistryUrl(int broker = 1) =>
        $"{(CaFile is null ? "http" : "https")}://{Brokers[broker - 1].Options.SchemaRegistry.Listen}";

    public string AwsUrl(int broker = 1) => $"{(CaFile is null ? "http" : "https")}://{Brokers[broker - 1].Options.Aws.Listen}";

    /// <summary>Another native client, which the caller disposes.</summary>
    public ClusterLogClient Connect(Credentials credentials) => new(new()
    {
        Bootstrap = [.. Brokers.Select(static broker => broker.ClientEndPoint.ToString())],
        Tls = new() { Enabled = CaFile is not null, CaFile = CaFile },
        Credentials = credentials,
    });

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Task.WhenAll(Brokers.Select(static broker => broker.DisposeAsync().AsTask()));
        _owned.ToList().ForEach(static one => one.Dispose());
        _folder.Delete(recursive: true);
    }

    /// <summary>Waits until all brokers have the newest metadata.</summary>
    public Task SyncAsync()
    {
        var newest = Brokers.Max(static broker => broker.Metadata.Snapshot.Version.Value);
        return UntilAsync(() => Task.FromResult(Brokers.TrueForAll(broker => broker.Metadata.Snapshot.Version.Value >= newest)));
    }

    /// <summary>Creates a queue as an interrupted restore leaves it.</summary>
    public Task CreateRestoringQueueAsync(string name) => CreateQueueAsync(name, new() { IsRestoring = true });

    /// <summary>Creates a queue whose topic is a mirror of the link <c>site-a</c>, which need not exist.</summary>
    public async Task CreateMirrorQueueAsync(string name)
    {
        await Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Streams, Cancellation);
        await CreateQueueAsync(name, new() { MirrorLink = "site-a" });
    }

    /// <summary>Changes the metadata without the checks of a request.</summary>
    public async Task CommitAsync(MetadataCommand command)
    {
        await Brokers[0].MetadataService.ChangeAsync(command, "It is committed", TimeSpan.FromMinutes(1), Cancellation);
        await SyncAsync();
    }

    private async Task CreateQueueAsync(string name, TopicConfig config)
    {
        var id = Random.Shared.NextInt64(1, long.MaxValue);
        await CommitAsync(new CreateTopicCommand(name, 1, 1, id, []) { Config = config });
        var settings = SubscriptionSettingsText.Parse(name, []);
        await CommitAsync(new CreateTopicCommand(settings.DeadLetterTopic, 1, 1, id, []));
        await CommitAsync(new CreateSubscriptionCommand(name, name, id, [0], settings));
    }

    private int ReservePort()
    {
        var port = new ReservedPort();
        _owned.Add(port);
        port.AllowListener();
        return port.Number;
    }
}
