using System.Net;
using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Consuming;
using ClusterLog.Amqp.Management;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Topology;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Jobs;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Amqp;

/// <summary>Adds the AMQP gateway to a broker.</summary>
internal static class AmqpSetup
{
    public static void AddServices(IServiceCollection services, AmqpOptions options) => services
        .AddSingleton(options)
        .AddSingleton<MemoryBudget>()
        .AddSingleton<IgnoredArguments>()
        .AddSingleton<TopologyCache>()
        .AddSingleton<ExchangePublisher>()
        .AddSingleton(CreateGateway)
        .AddSingleton<IBackgroundJob, PolicyJob>()
        .AddSingleton<IBackgroundJob, LegacyLetterForwarder>()
        .AddSingleton<IBackgroundJob, ExchangeSweeper>();

    /// <summary>Serves connections. TLS and the connection limit are already applied.</summary>
    public static ConnectionDelegate CreateHandler(IServiceProvider services) => connection => services.GetRequiredService<AmqpGateway>().ServeAsync(
        connection.Transport,
        ((IPEndPoint)connection.RemoteEndPoint!).Address,
        connection.Features.Get<CertificateLogin>(),
        connection.ConnectionClosed,
        connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default,
        ((IPEndPoint)connection.RemoteEndPoint!, (IPEndPoint)connection.LocalEndPoint!),
        connection.Features.Get<TrackedConnection>());

    // Another broker's management API lists these connections, even if this broker has none.
    private static AmqpGateway CreateGateway(IServiceProvider services)
    {
        var gateway = ActivatorUtilities.CreateInstance<AmqpGateway>(services);
        var node = ManagementOptions.NodeOf(services.GetRequiredService<GatewayOptions>().BrokerId);
        gateway.Broker.Peers.Serve<ConnectionPages.Query, ConnectionPages.Page>(
            ConnectionPages.Subject, new ConnectionPages(gateway, node).Read);
        return gateway;
    }
}
