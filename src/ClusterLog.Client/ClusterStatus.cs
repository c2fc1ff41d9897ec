using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>The state of a cluster, put together from the answers of all brokers that could be reached.</summary>
/// <param name="ClusterId">The cluster's name.</param>
/// <param name="ControllerId">The broker that leads the metadata; null if none does now.</param>
/// <param name="Brokers">All brokers that anyone knows of, ordered by id.</param>
/// <param name="Groups">All Raft groups that a reachable broker has a replica of, ordered by id.</param>
public sealed record ClusterStatus(
    string ClusterId, BrokerId? ControllerId, IReadOnlyList<BrokerStatus> Brokers, IReadOnlyList<GroupStatus> Groups)
{
    /// <summary>
    /// Partitions of which no broker that answered has a replica: they are served by nobody that this client reaches. Ordered
    /// by topic and number; empty, too, where no broker told all partitions.
    /// </summary>
    public IReadOnlyList<TopicPartition> Unanswered { get; init; } = [];

    /// <summary>
    /// Internal, dead-letter and reply topics that were created in a smaller cluster and have not gained their replicas yet.
    /// </summary>
    public IReadOnlyList<string> TopicsLackingReplicas { get; init; } = [];

    /// <summary>The partitions, counted.</summary>
    public ClusterTotals Totals => ClusterTotals.Of(this);

    /// <summary>The unique id, as 16 hex digits. A rebuilt cluster has another. Null in a new cluster's first moments, and with older brokers.</summary>
    public string? UniqueId { get; init; }
}
