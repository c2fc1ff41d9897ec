using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Balancing;

/// <summary>
/// How a broker that begins to stop tells another, over the mesh, to hand it no leadership any more: its replicas take
/// none, and each attempt would cost an election timeout. A reader skips fields that it does not know.
/// <code>
/// request   [5]
/// response  []
/// </code>
/// </summary>
internal static class LeavingNotice
{
    public static readonly PeerCall<NoFields, NoFields> Call = new(5);
}
