using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Replication.Peers;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Broker.Hosting;

/// <summary>Hands the connections of the peer listener to the mesh.</summary>
internal sealed class PeerConnectionHandler : ConnectionHandler
{
    private readonly PeerMesh _mesh;
    private readonly BrokerMetrics _metrics;

    public PeerConnectionHandler(PeerMesh mesh, BrokerMetrics metrics) => (_mesh, _metrics) = (mesh, metrics);

    /// <inheritdoc/>
    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        _metrics.ConnectionOpened("peer");
        try
        {
            await _mesh.AcceptAsync(connection);
        }
        finally
        {
            _metrics.ConnectionClosed("peer");
        }
    }
}
