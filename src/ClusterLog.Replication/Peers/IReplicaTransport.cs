using ClusterLog.Raft;
using ClusterLog.Replication.Peers.Flow;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// The way from this broker's replicas to those of the others. Delivery is best effort: what is lost, late or repeated is
/// Raft's business. Safe for use by many threads.
/// </summary>
internal interface IReplicaTransport : ILinks
{
    /// <summary>
    /// Adds a message to what the next <see cref="Flush"/> sends. It is the transport's from now on, which may give it back
    /// once it has left. What finds no connection or no room is dropped.
    /// </summary>
    void Send(ReplicaId to, GroupId group, RaftMessage message);

    /// <summary>Lets everything sent so far leave.</summary>
    void Flush();

    /// <summary>
    /// Tells all connected peers of leaders, for the sake of their clients, and of replicas of this broker that have
    /// stopped. A peer that cannot be told so is disconnected: it is told anew once it is back. The list is copied.
    /// </summary>
    void Announce(IReadOnlyList<LeaderAnnouncement> leaders);

    /// <summary>Whether the link to this broker is up.</summary>
    bool IsConnected(ReplicaId peer);

    /// <summary>What admits entries to the link to this broker; null if nothing limits them.</summary>
    LinkRoom? RoomOf(ReplicaId peer) => null;

    bool ILinks.HasRoom(ReplicaId member, long unsentBytes, long inflightBytes) =>
        RoomOf(member)?.Admits(unsentBytes, inflightBytes) ?? true;

    bool ILinks.IsLong(ReplicaId member) => RoomOf(member)?.IsLong ?? false;
}
