using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using ClusterLog.Amqp.Topology;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Connections;

/// <summary>The services that a broker's AMQP connections share.</summary>
internal sealed record AmqpGateway(
    AmqpOptions Options, MemoryBudget Budget, TopologyCache Topology, Callers Callers, ILocalBroker Broker, TimeProvider Time, ILogger<AmqpGateway> Logger)
{
    /// <summary>A set of this broker's connections.</summary>
    public ConcurrentDictionary<OpenConnection, bool> Connections { get; } = new();

    public ReadAhead ReadAhead { get; } = new(Time);

    /// <param name="transport">The client's connection.</param>
    /// <param name="address">The client's address.</param>
    /// <param name="certificate">The login of the client's certificate, if it presented one.</param>
    /// <param name="disconnected">
    /// Cancelled when the socket has closed, which may be before all its input is read.
    /// </param>
    /// <param name="stopping">Cancelled when the broker stops.</param>
    /// <param name="ends">The socket's addresses. Without them the connection is not listed.</param>
    /// <param name="tracked">The connection in the broker's registry.</param>
    public async Task ServeAsync(
        IDuplexPipe transport,
        IPAddress address,
        CertificateLogin? certificate,
        CancellationToken disconnected,
        CancellationToken stopping,
        (IPEndPoint Peer, IPEndPoint Local)? ends = null,
        TrackedConnection? tracked = null)
    {
        using var state = new ConnectionState(Options, Budget, Time) { Uses = tracked?.Uses };
        using var handshake = new Handshake(state, this, address, certificate);
        var listed = ends is var (peer, local) ? new OpenConnection(state, handshake, peer, local) : null;
        tracked?.Owner = listed;
        try
        {
            _ = listed is not null && Connections.TryAdd(listed, true);
            var hasInput = tracked?.SocketHasInput ?? (static () => false);
            var connection = new AmqpConnection(transport, state, handshake, this, address, hasInput, disconnected);
            await connection.RunAsync(stopping);
            await state.Cancelled;
        }
        finally
        {
            _ = listed is not null && Connections.TryRemove(listed, out _);
        }
    }
}
