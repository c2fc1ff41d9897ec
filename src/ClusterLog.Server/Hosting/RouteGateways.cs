using System.Net;
using ClusterLog.Amqp;
using ClusterLog.Amqp.Management;
using ClusterLog.Aws;
using ClusterLog.Aws.Sns;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Services;
using ClusterLog.Gateways.Routes;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Server.Hosting;

/// <summary>The parts of the AMQP and AWS gateways that publish for a native caller. Thread safe.</summary>
internal sealed class RouteGateways(GatewayAccess access, ServiceProvider parts) : IAsyncDisposable
{
    private readonly Callers _callers = parts.GetRequiredService<Callers>();

    public static async Task<RouteGateways> StartAsync(GatewayAccess access, IServiceProvider host)
    {
        var parts = new ServiceCollection()
            .AddSingleton(host.GetRequiredService<ILoggerFactory>())
            .AddLogging()
            .AddSingleton(TimeProvider.System)
            .AddSingleton<ILocalBroker>(new LocalBroker(access))
            .AddSingleton(GatewayHosting.ToGatewayOptions(access.Options))
            .AddSingleton<Callers>();
        AmqpSetup.AddServices(parts, GatewayHosting.ToAmqpOptions(access.Options) with { SharesProducer = true });
        AwsSetup.AddServices(parts, GatewayHosting.ToAwsOptions(access.Options));
        var gateways = new RouteGateways(access, parts.BuildServiceProvider());
        await gateways._callers.StartAsync(CancellationToken.None);
        return gateways;
    }

    public async Task<RoutedOutcome> PublishAsync(Caller caller, RoutedMessage message)
    {
        // Only the HTTP API and the console may name another address than their own.
        var isForwarded = ConnectionQuota.IsInternal(access.Services, caller) && caller.ForwardedHost is not null;
        var address = IPAddress.Parse(isForwarded ? caller.ForwardedHost! : caller.Host);
        using var lease = await _callers.RentAsync(Identify(caller.Principal, address), caller.Closed);
        using var aborted = CancellationTokenSource.CreateLinkedTokenSource(caller.Closed, lease.Ended);

        // Outdated routes would confirm a message that misses some of its queues.
        if (!await access.Services.MetadataBarrier.TryPassAsync().WaitAsync(aborted.Token))
        {
            throw new BrokerException(ErrorCode.MetadataNotAvailable, "This broker cannot reach the controller.");
        }

        var draft = new RouteDraft(message.Source, message.Headers, message.Properties, message.Body);
        if (message.IsExchange)
        {
            var isBound = await parts.GetRequiredService<ExchangePublisher>()
                .PublishAsync(lease, draft, message.VirtualHost, message.RoutingKey, aborted.Token);
            return new(isBound, "", ErrorCode.None, "");
        }

        var tls = isForwarded ? access.Options.Tls.HttpMode : access.Options.Tls.ClientMode;
        var (isMatched, id) = await parts.GetRequiredService<TopicPublisher>()
            .PublishAsync(lease, draft, isEncrypted: tls == TlsMode.Required, aborted.Token);
        return new(isMatched, id, ErrorCode.None, "");
    }

    public ValueTask DisposeAsync() => parts.DisposeAsync();

    private GatewayCaller Identify(Principal user, IPAddress address)
    {
        if (user.IsAnonymous || access.Login is not { } login)
        {
            return new(Session.Anonymous, address);
        }

        var id = (user.CredentialVersion, user.ExpiresAt?.UtcTicks, user.SigningKey, user.AdminRefusal is null);
        return _callers.Adopt(address, user.Name, $"{id}:{user.Name}", () => login.IsValid(user));
    }
}
