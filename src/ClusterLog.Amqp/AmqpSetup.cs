using System.Net;
using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Consuming;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Topology;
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
        .AddSingleton<TopologyCache>()
        .AddSingleton<AmqpGateway>()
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
}
