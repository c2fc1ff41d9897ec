using System.Net.Sockets;
using ClusterLog.Broker.Hosting.Sockets;
using ClusterLog.Broker.Services.Registry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace ClusterLog.Broker.Hosting;

/// <summary>Registers the connections of the HTTP and gateway listeners, and counts their bytes.</summary>
internal static class ConnectionTracking
{
    /// <summary>Call it after the connection limit and TLS are set up.</summary>
    public static void Use(ListenOptions listen, ConnectionRegistry registry, ConnectionProtocol protocol) =>
        listen.Use(next => async connection =>
        {
            var tracked = connection.Features.Get<TrackedConnection>()!;
            var socket = connection.Features.Get<IConnectionSocketFeature>()?.Socket;
            tracked.SocketHasInput = () => HasInput(socket);
            var transport = connection.Transport;
            var isEncrypted = connection.Features.Get<ITlsHandshakeFeature>() is not null;
            connection.Transport = new DuplexPipe(
                new CountingPipeReader(transport.Input, tracked), new CountingPipeWriter(transport.Output, tracked));
            var registered = registry.Add(tracked, protocol, connection.RemoteEndPoint, isEncrypted);
            try
            {
                await next(connection);
            }
            finally
            {
                registry.Remove(registered);
                connection.Transport = transport;
            }
        });

    private static bool HasInput(Socket? socket)
    {
        try
        {
            return socket?.Available > 0;
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The reader learns from the transport that the connection has ended.
            return false;
        }
    }
}
