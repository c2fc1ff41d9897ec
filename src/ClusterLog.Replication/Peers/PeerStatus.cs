using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers.Flow;

namespace ClusterLog.Replication.Peers;

/// <summary>How the link to one peer stands at this moment.</summary>
/// <param name="Peer">The other broker.</param>
/// <param name="Address">Where it accepts peers.</param>
/// <param name="IsConnected">Whether the handshake has succeeded and the connection lives.</param>
/// <param name="OutboundBytes">Bytes that wait to be sent to it.</param>
/// <param name="LastFailure">Why it is not connected, in words; null if it is, or was never tried.</param>
/// <param name="Counters">What went over this link since the start; lives on.</param>
internal sealed record PeerStatus(
    ReplicaId Peer,
    PeerAddress Address,
    bool IsConnected,
    long OutboundBytes,
    string? LastFailure,
    PeerCounters Counters)
{
    public LinkQuality Link { get; init; }

    /// <summary>The warning for the broker's status; null unless the link is saturated.</summary>
    public string? Problem => Link.IsSaturated
        ? FormattableString.Invariant($"the link to broker {Peer} is saturated at {Link.BytesPerSecond / 1e6:F1} MB/s")
        : null;
}
