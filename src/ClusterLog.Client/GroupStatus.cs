using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>The state of a Raft group.</summary>
/// <param name="GroupId">Its id; 0 is the cluster's metadata.</param>
/// <param name="Topic">The topic of its partition; null for the metadata.</param>
/// <param name="Partition">The partition's number.</param>
/// <param name="Leader">The leader of the highest term that a replica knows; null if none does.</param>
/// <param name="Term">The highest term of its replicas.</param>
/// <param name="Replicas">The replicas of the brokers that answered, ordered by broker.</param>
public sealed record GroupStatus(
    long GroupId, string? Topic, int Partition, BrokerId? Leader, long Term, IReadOnlyList<ReplicaStatus> Replicas)
{
    /// <summary>The other members as the leader sees them, ordered by broker; empty if the leader did not answer.</summary>
    public IReadOnlyList<FollowerStatus> Followers { get; init; } = [];

    /// <summary>
    /// Whether a voter is not in sync or a replica is being refilled, as the leader sees it; false if that did not
    /// answer.
    /// </summary>
    public bool IsUnderReplicated =>
        Followers.Any(static follower => follower.IsVoter ? !follower.IsFed : follower.IsRefilling);

    /// <summary>For how long the leader has led, as far as brokers know; null without a leader, or if nobody tells.</summary>
    public TimeSpan? LedFor { get; init; }

    /// <summary>
    /// For how long there has been no leader, as far as brokers know: at least that long, where all have been started since.
    /// Null with a leader, or if nobody tells.
    /// </summary>
    public TimeSpan? LeaderlessFor { get; init; }
}
