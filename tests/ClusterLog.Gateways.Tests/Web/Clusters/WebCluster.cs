using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client.Testing.Brokers;
using ClusterLog.Features;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Server.Configuration;
using ClusterLog.Server.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Gateways.Tests.Web.Clusters;

/// <summary>Brokers in this process, with the API and console wired as the server does.</summary>
internal sealed class WebCluster : IAsyncDisposable
{
    private const string Host = "127.0.0.1";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-web-");
    private readonly ConcurrentBag<IDisposable> _owned = [];

    public List<BrokerHost> Brokers { get; } = [];

    /// <summary>The HTTP services of the last broker.</summary>
    public IServiceProvider Services { get; private set; } = null!;

    public static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public static async Task<WebCluster> StartAsync(int count, Action<BrokerOptions> configure, bool isSecure = false)
    {
        var cluster = new WebCluster();
        var members = Enumerable.Range(1, count).Select(id => new PeerAddress(id, Host, cluster.ReservePort())).ToList();
        var brokers = members.ConvertAll(member => new BrokerOptions
        {
            BrokerId = member.BrokerId,
            ClusterName = "web",
            Cluster = members,
            ClientListen = new(Host, cluster.ReservePort()),
            PeerListen = member.ToListenAddress(),
            HttpListen = new(Host, 0),
            DataDirectory = Path.Combine(cluster._folder.FullName, $"broker-{member.BrokerId}"),
            Shards = 1,
            Topics = { PartitionsDefault = 1 },
            Raft = { TickInterval = TimeSpan.FromMilliseconds(count == 1 ? 10 : 100) },
            Storage = { WalFileBytes = 20L << 20, WalSpareFilesMax = 1, SkipsSync = true },
            Web = { Mode = WebMode.Console, RequestTimeout = TimeSpan.FromSeconds(45) },
        });
        if (isSecure)
        {
            new DevSecurity(cluster._folder.FullName, brokers).Enable(TimeProvider.System);
        }

        foreach (var options in brokers)
        {
            SteadyLeaders.Apply(options);
            configure(options);
            EffectiveSettings.Publish(new() { Broker = options });
            WebHosting.AddTo(options);
            RedriveHosting.AddTo(options);
            LinkHosting.AddTo(options);
            options.AddHttpServices += services => services.AddHostedService<RoutePublishing>();
            options.MapHttp += application => cluster.Services = application.Services;
            cluster.Brokers.Add(await BrokerHost.StartAsync(
                options, BrokerFeatures.All, NullLoggerFactory.Instance, TimeProvider.System, Cancellation));
        }

        foreach (var broker in cluster.Brokers)
        {
            await broker.WaitUntilReadyAsync(Cancellation);
            await broker.WaitForFeatureLevelAsync(FeatureLevel.Security, Cancellation);
            await UntilAsync(() => Task.FromResult(!isSecure || !broker.Metadata.Snapshot.Security.Users.IsEmpty));
        }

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

    /// <summary>An anonymous caller, whose connections come from the loopback address <paramref name="from"/>.</summary>
    public HttpCaller Connect(int broker = 1, string from = Host)
    {
        Assert.SkipWhen(from != Host && OperatingSystem.IsMacOS(), "macOS has only one loopback address.");
        var host = Brokers[broker - 1];
        var ca = host.Options.Tls.CaFile is { Length: > 0 } file ? X509CertificateLoader.LoadCertificateFromFile(file) : null;
        var caller = new HttpCaller(new($"{(ca is null ? "http" : "https")}://{host.HttpEndPoint}/api/v1/"), from, ca, SyncAsync);
        _owned.Add(caller);
        return caller;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Brokers.Select(static broker => broker.DisposeAsync().AsTask()));
        _owned.ToList().ForEach(static one => one.Dispose());
        _folder.Delete(recursive: true);
    }

    private Task SyncAsync()
    {
        var newest = Brokers.Max(static broker => broker.Metadata.Snapshot.Version.Value);
        return UntilAsync(() => Task.FromResult(Brokers.TrueForAll(broker => broker.Metadata.Snapshot.Version.Value >= newest)));
    }

    private int ReservePort()
    {
        var port = new ReservedPort();
        _owned.Add(port);
        port.AllowListener();
        return port.Number;
    }
}
