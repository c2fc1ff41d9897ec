using System.Net;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Hosting.Options;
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

    private readonly BrokerOptions _options = parts.Options;
    private readonly Dictionary<GatewayListener, IPEndPoint[]> _listeners = GatewayListener.All(parts.Options)
        .Where(static one => one.IsOn)
        .ToDictionary(static one => one, static one => one.Options.Addresses.Select(at => at.ToEndPoint()).ToArray());

    public EndPoint[] EndPoints => [.. _listeners.Values.SelectMany(static addresses => addresses)];

    public void Configure(KestrelServerOptions kestrel)
    {
        foreach (var listener in _listeners.Keys)
        {
            Listen(kestrel, listener);
        }
    }

    /// <summary>
    /// Takes the requests of the gateways' HTTP listeners out of the HTTP pipeline, so that no port serves another's
    /// routes. Call it before routing.
    /// </summary>
    public void Map(WebApplication application)
    {
        var handlers = _listeners.Keys
            .Select(static one => one.Options)
            .Where(static one => one.RequestHandler is not null)
            .ToDictionary(static one => one, one => one.RequestHandler!(application.Services));
        if (handlers.Count == 0)
        {
            return;
        }

        application.Use(next => context =>
        {
            if (context.Features.Get<GatewayListenerOptions>() is not { } listener)
            {
                return next(context);
            }

            if (listener == _options.Aws)
            {
                var body = context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>();
                body.MaxRequestBodySize = AwsBodyBytesMax;
            }

            return handlers[listener](context);
        });
    }

    private static ConnectionDelegate Mark(GatewayListenerOptions listener, ConnectionDelegate http) => connection =>
    {
        connection.Features.Set(listener);
        return http(connection);
    };

    private void Listen(KestrelServerOptions kestrel, GatewayListener listener)
    {
        var options = listener.Options;
        var limit = HttpListenerSetup.Limit(
            listener.Name,
            $"{listener.Section}.ConnectionsMax",
            () => options.ConnectionsMax,
            parts.ClientConnections.Refusals);
        foreach (var endPoint in _listeners[listener])
        {
            kestrel.Listen(endPoint, listen =>
            {
                // Without TLS, Kestrel would warn that it cannot offer both versions.
                var hasBoth = listener.Http == HttpProtocols.Http1AndHttp2;
                listen.Protocols = hasBoth && _options.Tls.ClientMode == TlsMode.Off
                    ? HttpProtocols.Http1
                    : listener.Http;
                listen.Use(limit);
                UseTls(listen, listener);
                if (hasBoth)
                {
                    CleartextHttp2.Use(listen, _options.Limits.HandshakeTimeout, parts.Time);
                }

                ConnectionTracking.Use(listen, parts.Clients.Connections, listener.Protocol);
                listen.Use(http => options.ConnectionHandler?.Invoke(kestrel.ApplicationServices)
                    ?? Mark(options, http));
            });
        }
    }

    private void UseTls(ListenOptions listen, GatewayListener listener)
    {
        if (_options.Tls.ClientMode == TlsMode.Off)
        {
            return;
        }

        listen.Use(next => async connection =>
            await (await TryPaceAsync(connection) ? next(connection) : Task.CompletedTask));
        HttpsSetup.Configure(
            listen,
            parts.Certificates!,
            _options.Tls.ClientMode,
            _options.Limits.HandshakeTimeout,
            listener.HasCertificateLogin,
            listener.TlsRequired);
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
