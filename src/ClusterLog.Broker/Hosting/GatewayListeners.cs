using System.Net;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace ClusterLog.Broker.Hosting;

/// <summary>The gateways' listeners: connection limits and TLS in front of the hosting process's handlers.</summary>
internal sealed class GatewayListeners(BrokerParts parts)
{
    /// <summary>A message of 1 MiB can grow sixfold when JSON escapes it.</summary>
    private const int AwsBodyBytesMax = 7 << 20;

    /// <summary>The frame connection.close with reply code 403.</summary>
    private static readonly byte[] AmqpTlsRequired =
        [1, 0, 0, 0, 0, 0, 50, 0, 10, 0, 50, 1, 147, 39, .. "ACCESS_REFUSED - this port requires TLS"u8, 0, 0, 0, 0, 0xCE];

    private readonly BrokerOptions _options = parts.Options;
    private readonly IPEndPoint[] _amqp = [.. parts.Options.Amqp.Addresses.Select(static one => one.ToEndPoint())];
    private readonly IPEndPoint[] _aws = [.. parts.Options.Aws.Addresses.Select(static one => one.ToEndPoint())];
    private readonly IPEndPoint[] _management =
        [.. parts.Options.Amqp.Management.Addresses.Select(static one => one.ToEndPoint())];

    private readonly IPEndPoint[] _registry =
        [.. parts.Options.SchemaRegistry.Addresses.Select(static one => one.ToEndPoint())];

    public EndPoint[] EndPoints => [.. _amqp, .. _management, .. _aws, .. _registry];

    public void Configure(KestrelServerOptions kestrel)
    {
        Listen(kestrel, "Amqp", _options.Amqp, _amqp, AmqpTlsRequired, _ => _options.Gateways.AmqpHandler!(kestrel.ApplicationServices));
        Listen(kestrel, "Amqp.Management", _options.Amqp.Management, _management, null, Mark(_options.Amqp.Management));
        Listen(kestrel, "Aws", _options.Aws, _aws, null, Mark(_options.Aws));
        Listen(kestrel, "SchemaRegistry", _options.SchemaRegistry, _registry, null, Mark(_options.SchemaRegistry));
    }

    /// <summary>
    /// Takes the requests of the gateways' HTTP listeners out of the HTTP pipeline, so that no port serves another's
    /// routes. Call it first.
    /// </summary>
    public void Map(WebApplication application)
    {
        if (_aws.Length == 0 && _management.Length == 0 && _registry.Length == 0)
        {
            return;
        }

        var aws = _options.Gateways.AwsHandler?.Invoke(application.Services);
        var management = _options.Gateways.ManagementHandler?.Invoke(application.Services);
        var registry = _options.Gateways.SchemaRegistryHandler?.Invoke(application.Services);
        application.Use(next => context =>
        {
            if (context.Features.Get<GatewayListenerOptions>() is not { } listener)
            {
                return next(context);
            }

            if (listener == _options.Amqp.Management)
            {
                return management!(context);
            }

            if (listener == _options.SchemaRegistry)
            {
                return registry!(context);
            }

            context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = AwsBodyBytesMax;
            return aws!(context);
        });
        application.UseRouting();
    }

    private static Func<ConnectionDelegate, ConnectionDelegate> Mark(GatewayListenerOptions listener) =>
        http => connection =>
        {
            connection.Features.Set(listener);
            return http(connection);
        };

    private void Listen(
        KestrelServerOptions kestrel,
        string section,
        GatewayListenerOptions listener,
        IPEndPoint[] endPoints,
        byte[]? tlsRequired,
        Func<ConnectionDelegate, ConnectionDelegate> serve)
    {
        var name = listener == _options.Amqp.Management ? "RabbitMQ management"
            : listener == _options.SchemaRegistry ? "schema registry"
            : section.ToUpperInvariant();
        var protocol = listener == _options.Amqp ? ConnectionProtocol.Amqp
            : listener == _options.Aws ? ConnectionProtocol.Aws
            : ConnectionProtocol.Http;
        var limit = HttpListenerSetup.Limit(
            name, $"{section}.ConnectionsMax", () => listener.ConnectionsMax, parts.ClientConnections.Refusals);
        Array.ForEach(endPoints, endPoint => kestrel.Listen(endPoint, listen =>
        {
            listen.Protocols = HttpProtocols.Http1;
            listen.Use(limit);
            if (_options.Tls.ClientMode != TlsMode.Off)
            {
                listen.Use(next => async connection => await (await TryPaceAsync(connection) ? next(connection) : Task.CompletedTask));
                var (tls, timeout) = (_options.Tls, _options.Limits.HandshakeTimeout);
                var hasLogin = (listener == _options.Amqp && tls.Login.Amqp)
                    || (listener == _options.SchemaRegistry && tls.Login.SchemaRegistry);
                HttpsSetup.Configure(listen, parts.Certificates!, tls.ClientMode, timeout, hasLogin, tlsRequired);
            }

            ConnectionTracking.Use(listen, parts.Clients.Connections, protocol);
            listen.Use(serve);
        }));
    }

    /// <summary>False if the client leaves, or its handshake's time is up before its turn.</summary>
    private async Task<bool> TryPaceAsync(ConnectionContext connection)
    {
        using var timeout = new CancellationTokenSource(_options.Limits.HandshakeTimeout, parts.Time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, connection.ConnectionClosed);
        await parts.ClientConnections.Pacer.WaitAsync(waiting.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !waiting.IsCancellationRequested;
    }
}
