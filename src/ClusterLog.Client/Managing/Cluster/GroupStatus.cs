using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>The state of a Raft group.</summary>
/// <param name="GroupId">The Raft group's id; 0 is the metadata group.</param>
/// <param name="Topic">The topic of its partition; null for the metadata group.</param>
/// <param name="Partition">The partition's number.</param>
/// <param name="Leader">The leader of the highest term known to any replica; null if none knows a leader.</param>
/// <param name="Term">The highest term of its replicas.</param>
/// <param name="Replicas">The replicas of the brokers that answered, ordered by broker.</param>
public sealed record GroupStatus(
    long GroupId, string? Topic, int Partition, BrokerId? Leader, long Term, IReadOnlyList<ReplicaStatus> Replicas)
{
    /// <summary>The other members as the leader sees them, ordered by broker; empty if the leader did not answer.</summary>
    public IReadOnlyList<FollowerStatus> Followers { get; init; } = [];

    /// <summary>
    /// Whether the leader reports an out-of-sync voter or a replica that is being rebuilt; false if the leader did not
    /// answer.
    /// </summary>
    public bool IsUnderReplicated =>
        Followers.Any(static follower => follower.IsVoter ? !follower.IsFed : follower.IsRefilling);

    /// <summary>
    /// How long the current leader has been leader, according to the brokers; null if there is no leader or no broker
    /// reports it.
    /// </summary>
    public TimeSpan? LedFor { get; init; }

    /// <summary>
    /// How long the group has had no leader, according to the brokers. This is a lower bound if all of them have
    /// restarted since. Null if there is a leader or no broker reports it.
    /// </summary>
    public TimeSpan? LeaderlessFor { get; init; }
}
