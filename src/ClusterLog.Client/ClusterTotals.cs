namespace ClusterLog.Client;

/// <summary>The partitions of a cluster, counted. The cluster's metadata is none of them.</summary>
/// <param name="Partitions">All that anyone knows of.</param>
/// <param name="Leaderless">Those without a leader, as far as brokers that answered know.</param>
/// <param name="UnderReplicated">Those with a voter that is not in sync, or a replica that is being refilled.</param>
/// <param name="Failed">Those with a replica that has stopped for a fault of its disk or its data.</param>
/// <param name="Lost">Those whose only replica is lost.</param>
/// <param name="Unanswered">Those of which no broker that answered has a replica.</param>
/// <param name="EntriesBehind">The most entries that a follower lacks of one of them.</param>
/// <param name="BytesBehind">About the most bytes that a follower lacks of one of them.</param>
/// <param name="LeaderlessFor">The longest that one of them has had no leader; null if each has one, or nobody tells.</param>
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
