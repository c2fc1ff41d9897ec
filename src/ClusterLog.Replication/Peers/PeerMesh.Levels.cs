using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Replication.Peers;

/// <content>Who can be in the cluster at the feature level that it has come to.</content>
internal sealed partial class PeerMesh
{
    /// <summary>What a connected peer speaks; null where it is not connected.</summary>
    public FeatureLevels? LevelsOf(ReplicaId peer) =>
        _links.ById.TryGetValue(peer.Value, out var link) ? link.Current?.Hello.Levels : null;

    /// <summary>
    /// Lets in, from when this returns, only peers that speak a level to which the cluster is about to rise; those connected
    /// are left alone. The first level ends it.
    /// </summary>
    public void RequireLevel(int level)
    {
        lock (_linksLock)
        {
            _membership = _membership with { FeatureLevelNext = level };
        }
    }

    /// <summary>Why a peer is refused, or null; the broker hears what one says that is of the same cluster.</summary>
    private string? Judge(PeerHello hello, int? dialedId)
    {
        var membership = _membership;
        var own = PeerHello.Of(_options, membership);
        if ((hello.ReasonToRefuse(own, membership, dialedId) ?? _options.Admission?.Refuse(hello, own)) is { } reason)
        {
            return reason;
        }

        _context.Events.OnHello(hello);
        return hello.ReasonByLevel(own, membership);
    }

    /// <summary>Ends the connections to peers that cannot be in the cluster any more.</summary>
    private void CutUnfit()
    {
        foreach (var link in _links.List)
        {
            if (link.Current is { } connection)
            {
                CutIfUnfit(connection);
            }
        }
    }

    private void CutIfUnfit(PeerConnection connection)
    {
        var membership = _membership;
        var own = PeerHello.Of(_options, membership);
        if ((connection.Hello.ReasonByCluster(own) ?? connection.Hello.ReasonByLevel(own, membership)) is { } reason)
        {
            connection.Abort(reason);
        }
    }
}
