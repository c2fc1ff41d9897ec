using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Sources;

/// <summary>The source's topics that a link selects.</summary>
/// <param name="Id">The cluster's id, as its protocol reports it.</param>
/// <param name="IsSelf">Whether the source is the cluster of this broker.</param>
/// <param name="Findings">Settings and topics that do not carry over.</param>
internal sealed record SourceCluster(
    string Id, bool IsSelf, IReadOnlyList<SourceTopic> Topics, IReadOnlyList<LinkFinding> Findings);

/// <param name="Id">Empty if the source has no topic ids.</param>
/// <param name="Config">
/// Its effective settings, reduced to those that this cluster accepts; null, with a finding, if they are unknown.
/// </param>
internal sealed record SourceTopic(string Name, Guid Id, int Partitions, TopicConfig? Config)
{
    /// <summary>If the topic is itself an unpromoted mirror, the id of the cluster that it copies.</summary>
    public string MirrorOf { get; init; } = "";

    public IEnumerable<TopicPartition> AllPartitions =>
        Enumerable.Range(0, Partitions).Select(partition => new TopicPartition(Name, partition));
}

/// <summary>Where the source's partitions are.</summary>
internal sealed record SourceRoutes(string ClusterId, IReadOnlyDictionary<string, SourceRoute> Topics)
{
    /// <summary>The ids of all brokers that the source advertises.</summary>
    public IReadOnlyList<int> Brokers { get; init; } = [];
}

/// <param name="Leaders">The id of each partition's leader, or -1 if it has none.</param>
internal sealed record SourceRoute(Guid TopicId, IReadOnlyList<int> Leaders);
