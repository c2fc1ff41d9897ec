using System.Net;
using System.Net.Sockets;
using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Foundation.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace ClusterLog.Replication.Peers;

/// <summary>Has Kestrel accept the connections of peers as <see cref="PeerSocket"/>s.</summary>
internal sealed class PeerTransport : IConnectionListenerFactory
{
    /// <inheritdoc/>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        try
        {
            return new(new Listener(endpoint));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new AddressInUseException(e.Message, e);
        }
    }

    private sealed class Listener : IConnectionListener
    {
        private readonly SocketMemory _memory = PeerSocket.NewMemory();
        private readonly Socket _socket;

        public Listener(EndPoint endpoint)
        {
            _socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
            _socket.Listen();
            EndPoint = _socket.LocalEndPoint!;
        }

        public EndPoint EndPoint { get; }

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (true)
            {
                Socket? accepted = null;
                try
                {
                    accepted = await _socket.AcceptAsync(cancellationToken);
                    accepted.NoDelay = true;
                    return new PeerSocket(new ConnectionTransport(accepted), _memory);
                }
                catch (Exception e) when (e is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
                {
                    return null;
                }
                catch (Exception e) when (e is SocketException or IOException)
                {
                    // It has ended while it waited to be accepted.
                    accepted?.Dispose();
                }
            }
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            _socket.Dispose();
            return ValueTask.CompletedTask;
        }

        public ValueTask DisposeAsync()
        {
            _memory.Dispose();
            return UnbindAsync();
        }
    }
}
