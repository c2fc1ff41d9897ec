using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// Requires the join token of a peer whose data directory the cluster does not know. Known directories need none, so the token
/// can be set or changed one broker at a time. Thread safe.
/// </summary>
/// <param name="token">The join token; not empty.</param>
/// <param name="directoryOf">The data directory that a broker is known by; null if none is.</param>
internal sealed class PeerAdmission(string token, Func<int, long?> directoryOf)
{
    /// <summary>The proof for a Hello. It is valid only for that sender, directory and recipient.</summary>
    public byte[] Prove(PeerHello hello, int recipient) =>
        JoinToken.Prove(token, hello.ClusterName, hello.BrokerId, hello.DirectoryId, $"hello to {recipient}");

    /// <summary>Why the peer is refused; null if it is admitted.</summary>
    public string? Refuse(PeerHello peer, PeerHello own)
    {
        // Earlier versions send no proof. The feature level excludes them once the upgrade is complete.
        var isEarlierVersion = peer.Levels.Highest < FeatureLevel.Safeguards;
        var isKnown = directoryOf(peer.BrokerId) is { } directory
            ? directory == peer.DirectoryId
            : own.ClusterId != 0 && own.ClusterId == peer.ClusterId;
        return isEarlierVersion || isKnown || JoinToken.IsSame(peer.Proof.Span, Prove(peer, own.BrokerId))
            ? null
            : $"broker {own.BrokerId} does not know the data directory of broker {peer.BrokerId}, and their JoinToken differs: "
                + "set the same JoinToken on both";
    }
}
