using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>The state of a cluster, combined from the responses of all reachable brokers.</summary>
/// <param name="ClusterId">The cluster's name.</param>
/// <param name="ControllerId">The leader of the metadata group; null if there is currently none.</param>
/// <param name="Brokers">All known brokers, ordered by id.</param>
/// <param name="Groups">All Raft groups that a reachable broker has a replica of, ordered by id.</param>
public sealed record ClusterStatus(
    string ClusterId, BrokerId? ControllerId, IReadOnlyList<BrokerStatus> Brokers, IReadOnlyList<GroupStatus> Groups)
{
    /// <summary>
    /// The partitions that have no replica on any responding broker and are therefore unavailable to this client,
    /// ordered by topic and partition. Also empty if no broker returned the full list of partitions.
    /// </summary>
    public IReadOnlyList<TopicPartition> Unanswered { get; init; } = [];

    /// <summary>
    /// Internal, dead-letter and reply topics that were created in a smaller cluster and have not gained their replicas yet.
    /// </summary>
    public IReadOnlyList<string> TopicsLackingReplicas { get; init; } = [];

    /// <summary>The partition counts for the whole cluster.</summary>
    public ClusterTotals Totals => ClusterTotals.Of(this);

    /// <summary>The unique id, as 16 hex digits. A rebuilt cluster has another. Null in a new cluster's first moments, and with older brokers.</summary>
    public string? UniqueId { get; init; }
}
