using System.Net;
using ClusterLog.Gateways.Jobs;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Redis.Channels;
using ClusterLog.Redis.Commands;
using ClusterLog.Redis.Connections;
using ClusterLog.Redis.Groups;
using ClusterLog.Redis.Keys;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;
using ClusterLog.Redis.Transactions;
using ClusterLog.Redis.Wire;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Redis;

/// <summary>Adds the Redis gateway to a broker that has the gateways' shared services.</summary>
internal static class RedisSetup
{
    public static CommandTable Commands { get; } = new(
    [
        .. ConnectionCommands.All,
        .. ClientCommands.All,
        .. ChannelCommands.All,
        .. ServerCommands.All,
        .. StreamCommands.All,
        .. GroupCommands.All,
        .. KeyCommands.All,
        .. TransactionCommands.All,
    ]);

    public static void AddServices(IServiceCollection services, RedisOptions options) => services
        .AddSingleton(options)
        .AddSingleton(new MemoryBudget(options.MemoryBytesMax))
        .AddSingleton(Commands)
        .AddSingleton<IdCache>()
        .AddSingleton<EndLookups>()
        .AddSingleton<FailoverPoints>()
        .AddSingleton<ExpiryJob>()
        .AddSingleton<IBackgroundJob>(static provider => provider.GetRequiredService<ExpiryJob>())
        .AddSingleton<RedisGateway>();

    /// <summary>Serves connections. TLS and the connection limit are already applied.</summary>
    public static ConnectionDelegate CreateHandler(IServiceProvider services) => async connection =>
    {
        var gateway = services.GetRequiredService<RedisGateway>();
        var tracked = connection.Features.Get<TrackedConnection>();
        var ends = ((IPEndPoint)connection.RemoteEndPoint!, (IPEndPoint)connection.LocalEndPoint!);
        await using var session = new RedisSession(gateway, ends, tracked?.Uses, connection.ConnectionClosed);
        session.Login.Certificate = connection.Features.Get<CertificateLogin>();
        tracked?.Owner = session;
        var lifetime = connection.Features.Get<IConnectionLifetimeNotificationFeature>();
        await new RedisConnection(connection.Transport, session)
            .RunAsync(lifetime?.ConnectionClosedRequested ?? default);
    };
}
