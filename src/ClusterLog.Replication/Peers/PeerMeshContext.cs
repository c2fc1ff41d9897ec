using ClusterLog.Replication.Foundation.Sockets;
using ClusterLog.Storage.Payloads;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Replication.Peers;

/// <summary>What all connections of a mesh share.</summary>
/// <param name="Payloads">Where appends come in; null where each gets an array of its own.</param>
/// <param name="Throttle">Slows reading down; null for never.</param>
internal sealed record PeerMeshContext(
    PeerOptions Options, IPeerEvents Events, TimeProvider Time, ILogger Logger, PayloadMemory? Payloads = null, ReadThrottle? Throttle = null);
