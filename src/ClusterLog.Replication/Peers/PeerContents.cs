using ClusterLog.Replication.Peers.Flow;

namespace ClusterLog.Replication.Peers;

/// <summary>Keeps an idle link from looking dead. With a mark, it asks for a <see cref="PeerEcho"/>.</summary>
internal sealed record PeerPing(LinkMark? Mark)
{
    public static readonly PeerPing Instance = new(Mark: null);
}

/// <summary>Leaders that the sender knows of.</summary>
internal sealed record PeerLeaders(IReadOnlyList<LeaderAnnouncement> Leaders);

/// <summary>A request over the mesh; the body is opaque to it.</summary>
internal sealed record PeerRequest(uint CorrelationId, ReadOnlyMemory<byte> Body);

/// <summary>The answer to the request of that id; an error in words where there is none.</summary>
internal sealed record PeerResponse(uint CorrelationId, string? Error, ReadOnlyMemory<byte> Body);

/// <summary>A part of the state of a snapshot that exceeds a frame.</summary>
internal sealed record SnapshotPart(int TotalBytes, int Position, ReadOnlyMemory<byte> Bytes);

/// <summary>A part of a large frame. The parts of one frame are sent in order, with other frames in between.</summary>
internal sealed record FramePart(int TotalBytes, int Position, ReadOnlyMemory<byte> Bytes);

/// <summary>The sender will not talk to the receiver, and closes.</summary>
internal sealed record PeerRefused(string Reason)
{
    /// <summary>Asking again is of no use before somebody has changed something.</summary>
    public bool IsFinal { get; init; }
}

/// <summary>A stranger asks to be taken into the cluster.</summary>
/// <param name="ProtocolVersion">The sender's <see cref="PeerHello.CurrentVersion"/>.</param>
/// <param name="ClusterName">The cluster that it means.</param>
/// <param name="Proof">That it has the join token; see <see cref="JoinToken"/>.</param>
/// <param name="Broker">What it says of itself.</param>
internal sealed record PeerJoin(int ProtocolVersion, string ClusterName, ReadOnlyMemory<byte> Proof, BrokerInfo Broker);

/// <summary>The stranger is a member from now on.</summary>
/// <param name="ClusterId">The cluster's id.</param>
/// <param name="Incarnation">Which replica of the metadata it is.</param>
/// <param name="Founders">The ids of those that the cluster began with: "1,2,3".</param>
/// <param name="Members">The brokers and where they are: "1=host:port,2=host:port".</param>
internal sealed record PeerJoined(long ClusterId, uint Incarnation, string Founders, string Members);
