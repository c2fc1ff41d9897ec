using ClusterLog.Broker.Services;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Broker.Hosting.Connections;

/// <summary>Presents a native or Kafka connection to the connection registry.</summary>
internal sealed class FramedConnectionOwner(FramedConnection connection) : IConnectionOwner
{
    public ClientIdentity? Identity =>
        connection is { IsEstablished: true, Caller: var caller }
        && !ConnectionQuota.IsInternal(connection.Services, caller)
            ? new(caller.Principal.Name, caller.ClientName, caller.Software)
            : null;

    public void Close(string reason) => connection.Abort("administrator", $"The connection was {reason}.");
}
