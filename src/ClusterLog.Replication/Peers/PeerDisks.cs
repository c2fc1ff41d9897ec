using System.Collections.Concurrent;
using ClusterLog.Raft;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Replication.Peers;

/// <summary>The latest <see cref="DiskReport"/> of each peer whose disk is full. Thread-safe.</summary>
internal sealed class PeerDisks
{
    private readonly ConcurrentDictionary<int, (DiskReport Report, long ExpiresAt)> _reports = new();

    /// <summary>Whether any data directory of a peer is full.</summary>
    public bool IsFull(ReplicaId peer) => _reports.ContainsKey(peer.Value);

    /// <summary>
    /// The space of the directory in which a peer keeps a group. Ok if the peer has reported nothing.
    /// </summary>
    public DiskSpace SpaceOf(ReplicaId peer, GroupId group) =>
        _reports.TryGetValue(peer.Value, out var entry) && !entry.Report.GroupsWithSpace.Contains(group)
            ? entry.Report.Space
            : DiskSpace.Ok;

    public void Update(ReplicaId peer, DiskReport report, long expiresAtMilliseconds)
    {
        if (report.Space == DiskSpace.Ok)
        {
            _reports.TryRemove(peer.Value, out _);
        }
        else
        {
            _reports[peer.Value] = (report, expiresAtMilliseconds);
        }
    }

    /// <summary>Drops reports that were not repeated: the peer is down, or its last report was lost.</summary>
    public void Expire(long nowMilliseconds)
    {
        foreach (var entry in _reports)
        {
            if (entry.Value.ExpiresAt <= nowMilliseconds)
            {
                _reports.TryRemove(entry);
            }
        }
    }
}
