using ClusterLog.Raft;

namespace ClusterLog.Broker.Replication.Shards;

/// <summary>How far one member of a group is behind, as the group's leader knows.</summary>
/// <param name="Follower">The member.</param>
/// <param name="IsVoter">Whether it votes.</param>
/// <param name="IsFed">It is connected, and gets entry after entry: it has come as far as the leader before.</param>
/// <param name="Entries">Entries that it is not known to have on disk.</param>
/// <param name="Bytes">About how many bytes these are.</param>
internal readonly record struct FollowerLag(ReplicaId Follower, bool IsVoter, bool IsFed, long Entries, long Bytes)
{
    /// <summary>Whether the group has one replica less than it should have because of this one.</summary>
    public bool IsMissing => IsVoter && !IsFed;

    /// <summary>All members that a leader feeds. On the shard's thread.</summary>
    public static IEnumerable<FollowerLag> Of(Replica leader)
    {
        foreach (var follower in leader.Followers)
        {
            var progress = leader.Progress(follower);
            yield return new FollowerLag(
                follower,
                leader.Configuration.IsVoter(follower),
                progress.State == FollowerState.Replicate && leader.Services.Peers.IsConnected(follower),
                (long)(leader.Log.LastIndex.Value - progress.Match.Value),
                leader.Log.BytesBehind(progress.Match));
        }
    }
}
