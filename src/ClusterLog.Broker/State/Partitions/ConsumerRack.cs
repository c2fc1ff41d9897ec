using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Decides which replica serves a consumer that names its rack. The default value reads only from leaders.</summary>
/// <param name="canReach">Whether the consumer has an address for a broker; null for all.</param>
internal readonly struct ConsumerRack(string rack, MetadataSnapshot? metadata, Func<int, bool>? canReach = null)
{
    /// <summary>The furthest that a follower may be behind to get consumers.</summary>
    public const long LagBytesMax = 16 << 20;

    /// <summary>Whether a replica that does not lead serves the consumer. Without a leader it would get no new records.</summary>
    public bool CanReadFrom(Replica follower) =>
        Holds(follower.Identity) && follower is { Role: RaftRole.Follower, Leader.IsNone: false } && follower.Services.Peers.IsConnected(follower.Leader);

    /// <summary>The broker that the leader sends the consumer to; 0 if it serves the consumer itself.</summary>
    public int ChooseFollower(Replica leader, long offset)
    {
        if (metadata is null || Holds(leader.Identity))
        {
            return 0;
        }

        foreach (var lag in FollowerLag.Of(leader))
        {
            if (lag is { IsInSync: true, Bytes: <= LagBytesMax } && Holds(lag.Follower)
                && canReach?.Invoke(lag.Follower.Value) != false && HasReached(leader, lag.Follower, offset))
            {
                return lag.Follower.Value;
            }
        }

        return 0;
    }

    // A follower that lacks the record before the offset would send the consumer back. Records that have left memory count as old enough.
    private static bool HasReached(Replica leader, ReplicaId follower, long offset)
    {
        List<LogEntry> found = [];
        return offset == 0 || !leader.Log.TryReadFrom(offset - 1, leader.Progress(follower).Match, bytesMax: 1, found) || found.Count > 0;
    }

    private bool Holds(ReplicaId replica) => metadata is not null && metadata.Brokers.TryGetValue(replica.Value, out var broker) && broker.Rack == rack;
}
