using ClusterLog.Raft;

namespace ClusterLog.Replication.Peers;

/// <summary>The mesh as those see it who only ask other brokers for something.</summary>
internal interface IPeerRequests
{
    /// <summary>Sends a small request to a connected peer and waits for its answer. Safe for use by many threads.</summary>
    /// <exception cref="PeerUnavailableException">
    /// Not connected, connection lost, too many requests under way, no answer in time, or the peer could not answer.
    /// </exception>
    Task<ReadOnlyMemory<byte>> RequestAsync(
        ReplicaId to, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Whether the link to this broker is up.</summary>
    bool IsConnected(ReplicaId peer) => false;

    /// <summary>The time since this broker last sent anything; null if it is not connected.</summary>
    TimeSpan? SilenceOf(ReplicaId peer) => null;
}
