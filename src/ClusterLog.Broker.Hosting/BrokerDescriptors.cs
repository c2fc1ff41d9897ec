using System.Net;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Sockets;
using ClusterLog.Replication.Peers;
using ClusterLog.Storage.Disk;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Hosting;

/// <summary>How many file descriptors a broker reserves, and how its listeners are kept away from them.</summary>
internal static class BrokerDescriptors
{
    private const int Clients = 8;
    private const int Rejections = 8;
    private const int Http = 4;

    /// <summary>Reads in progress, compaction, the key index, message ids and timetables.</summary>
    private const int OtherFiles = 28;

    private static int Peers => Math.Clamp(OpenFileLimit.Current / 128, 8, 128);

    /// <summary>Peers count twice: for accepted and for dialed connections.</summary>
    public static int ReserveOf(BrokerOptions options) =>
        (options.DataDirectories.Count * OpenFileLimit.PerDirectory) + OpenFileLimit.CachedSegments(options.Storage.SegmentFilesOpenMax)
        + OtherFiles + Clients + Rejections + Http + (2 * Peers);

    /// <summary>Registers a gated transport for each listener.</summary>
    public static void AddTransports(IServiceCollection services, EndPoint[] clients, EndPoint peer, EndPoint http, EndPoint[] gateways, ConnectionRefusals refusals)
    {
        var budget = DescriptorBudget.Process;
        foreach (var client in clients)
        {
            // Descriptors are reserved for the first only, which the CLI uses.
            Add("client", client, client == clients[0] ? new ConnectionGate(budget, Clients, Rejections) : new ConnectionGate(budget, 0));
        }

        Add("peer", peer, new ConnectionGate(budget, Peers), new PeerTransport());

        // Without inline scheduling, so that HTTP requests never run on a socket thread.
        var sockets = Microsoft.Extensions.Options.Options.Create(
            new SocketTransportOptions { MaxReadBufferSize = 64 << 10 });
        Add("HTTP", http, new ConnectionGate(budget, Http), new SocketTransportFactory(sockets, NullLoggerFactory.Instance));
        foreach (var gateway in gateways)
        {
            Add("client", gateway, new ConnectionGate(budget, 0), new SocketTransportFactory(sockets, NullLoggerFactory.Instance));
        }

        void Add(string listener, EndPoint endPoint, ConnectionGate gate, IConnectionListenerFactory? transport = null) =>
            services.AddSingleton<IConnectionListenerFactory>(provider => new GatedTransport(
                endPoint,
                transport ?? ActivatorUtilities.CreateInstance<SocketTransportFactory>(provider),
                gate,
                () => refusals.OutOfDescriptors(listener, budget.Limit)));
    }
}
