namespace ClusterLog.Client;

/// <summary>Partition counts for a cluster, excluding the metadata group.</summary>
/// <param name="Partitions">The number of known partitions.</param>
/// <param name="Leaderless">Partitions without a leader, according to the responding brokers.</param>
/// <param name="UnderReplicated">Partitions with an out-of-sync voter or a replica that is being rebuilt.</param>
/// <param name="Failed">Partitions with a replica that has stopped because of a disk failure or corruption.</param>
/// <param name="Lost">Partitions whose only replica is lost.</param>
/// <param name="Unanswered">Partitions with no replica on any responding broker.</param>
/// <param name="EntriesBehind">The largest follower lag in any partition, in log entries.</param>
/// <param name="BytesBehind">The largest follower lag in any partition, in approximate bytes.</param>
/// <param name="LeaderlessFor">
/// The longest time that a currently leaderless partition has had no leader; null if all have leaders or no broker
/// reports it.
/// </param>
public sealed record ClusterTotals(
    int Partitions,
    int Leaderless,
    int UnderReplicated,
    int Failed,
    int Lost,
    int Unanswered,
    long EntriesBehind,
    long BytesBehind,
    TimeSpan? LeaderlessFor)
{
    internal static ClusterTotals Of(ClusterStatus status)
    {
        var groups = status.Groups.Where(static group => group.Topic is not null).ToArray();
        var followers = groups.SelectMany(static group => group.Followers);
        return new ClusterTotals(
            groups.Length + status.Unanswered.Count,
            groups.Count(static group => group.Leader is not { Value: not 0 }),
            groups.Count(static group => group.IsUnderReplicated),
            groups.Count(static group => group.Replicas.Any(static replica => replica.Role == ReplicaRole.Failed)),
            status.Brokers.Sum(static broker => broker.LostPartitions),
            status.Unanswered.Count,
            followers.Select(static follower => follower.EntriesBehind).DefaultIfEmpty().Max(),
            followers.Select(static follower => follower.BytesBehind).DefaultIfEmpty().Max(),
            groups.Max(static group => group.LeaderlessFor));
    }
}
