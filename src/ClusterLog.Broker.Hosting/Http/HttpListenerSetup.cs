using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Sockets;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace ClusterLog.Broker.Hosting.Http;

/// <summary>
/// The HTTP port of a broker. Its limit of connections is its own: Kestrel's counts all listeners of a server together,
/// so that scrapers could shut clients out.
/// </summary>
internal static class HttpListenerSetup
{
    /// <summary>
    /// Sets up the listener for HTTP/1.1 with at most <see cref="LimitOptions.HttpConnectionsMax"/> connections.
    /// </summary>
    public static void Configure(ListenOptions listen, LimitOptions limits, ConnectionRefusals? refusals = null)
    {
        listen.Protocols = HttpProtocols.Http1;
        listen.Use(Limit("HTTP", "Limits.HttpConnectionsMax", () => limits.HttpConnectionsMax, refusals));
    }

    /// <summary>
    /// Middleware that limits connections, and gives each a <see cref="TrackedConnection"/> feature. Listeners that
    /// share it share the limit.
    /// </summary>
    public static Func<ConnectionDelegate, ConnectionDelegate> Limit(string listener, string setting, Func<int> limit, ConnectionRefusals? refusals)
    {
        var slots = new ListenerSlots(listener, setting, limit, refusals);
        return next => async connection =>
        {
            var tracked = new TrackedConnection();
            using var slot = slots.TryTake(connection, () => tracked.HasLogin);
            if (slot is null)
            {
                connection.Abort(new ConnectionAbortedException($"The {listener} listener is full."));
                return;
            }

            connection.Features.Set(tracked);
            await next(connection);
        };
    }

    /// <summary>Sets the server's limits that hold for HTTP alone. A route that takes a body raises its own limit.</summary>
    public static void Configure(KestrelServerLimits limits)
    {
        limits.MaxRequestBodySize = 0;

        // Room for a bearer token of 32 KiB, as on the other ports.
        limits.MaxRequestHeadersTotalSize = 48 << 10;

        // Room for a search condition of 4,096 characters, each of up to 9 bytes in a URL. Kestrel answers a longer
        // request line with an empty 414, so the route must get the chance to name its own limit.
        limits.MaxRequestLineSize = 48 << 10;
        limits.RequestHeadersTimeout = TimeSpan.FromSeconds(10);
        limits.KeepAliveTimeout = TimeSpan.FromMinutes(2);

        // A subscriber keeps several streams open for each subscription, and needs further ones to acknowledge.
        limits.Http2.MaxStreamsPerConnection = 1000;

        // Otherwise the stream of a vanished client would go on leasing records.
        limits.Http2.KeepAlivePingDelay = TimeSpan.FromSeconds(30);
        limits.Http2.KeepAlivePingTimeout = TimeSpan.FromSeconds(60);
    }
}
