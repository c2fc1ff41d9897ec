using ClusterLog.Raft;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// How far one member of a group is behind, as the group's leader knows. This is the one definition of "in sync", which
/// readiness, status, metrics, Kafka's ISR and placement all use.
/// </summary>
/// <param name="Follower">The member.</param>
/// <param name="IsVoter">Whether it votes.</param>
/// <param name="IsFed">
/// It is connected, lags by no more than <see cref="RaftOptions.LagTicksMax"/>, and is not in a
/// <see cref="FullMinority"/>.
/// </param>
/// <param name="IsRefilling">It does not vote yet, and the group has too few voters until it does.</param>
/// <param name="Entries">Entries that it is not known to have on disk.</param>
/// <param name="Bytes">About how many bytes these are.</param>
internal readonly record struct FollowerLag(
    ReplicaId Follower, bool IsVoter, bool IsFed, bool IsRefilling, long Entries, long Bytes)
{
    /// <summary>Whether the group can commit with this member's vote if another member stops.</summary>
    public bool IsInSync => IsVoter && IsFed;

    /// <summary>Whether the group has one replica less than it should have because of this one.</summary>
    public bool IsMissing => IsVoter ? !IsFed : IsRefilling;

    /// <summary>All members that a leader feeds. On the shard's thread.</summary>
    public static IEnumerable<FollowerLag> Of(Replica leader)
    {
        var lacksVoters = leader.Configuration.Voters.Length < leader.AssignedVoters.Length;
        foreach (var follower in leader.Followers)
        {
            var progress = leader.Progress(follower);
            var isVoter = leader.Configuration.IsVoter(follower);
            var keepsUp = progress.KeepsUp && leader.Services.Peers.IsConnected(follower);
            yield return new FollowerLag(
                follower,
                isVoter,
                keepsUp && !FullMinority.Contains(leader, follower),
                !isVoter && lacksVoters && leader.AssignedVoters.Contains(follower),
                (long)(leader.Log.LastIndex.Value - progress.Match.Value),
                leader.Log.BytesBehind(progress.Match));
        }
    }
}
