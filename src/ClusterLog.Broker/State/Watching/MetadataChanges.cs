using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Watching;

/// <summary>What has changed for one client.</summary>
/// <param name="Version">The time up to which this is so.</param>
/// <param name="IsWhole">It is everything, and not only what has changed.</param>
/// <param name="Snapshot">The metadata that it is taken from.</param>
/// <param name="HasBrokers">Whether brokers have changed.</param>
/// <param name="Topics">The topics that have.</param>
internal sealed record MetadataChanges(
    long Version, bool IsWhole, MetadataSnapshot Snapshot, bool HasBrokers, IReadOnlyList<TopicChange> Topics)
{
    public bool IsEmpty => !IsWhole && !HasBrokers && Topics.Count == 0;
}
