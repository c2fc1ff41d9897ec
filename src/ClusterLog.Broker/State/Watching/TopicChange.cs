using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Watching;

/// <summary>What a client is to hear of one topic.</summary>
/// <param name="Name">The name that was asked for.</param>
/// <param name="Info">The topic; null where there is none.</param>
/// <param name="Partitions">Those that have changed, in their order.</param>
internal sealed record TopicChange(string Name, TopicInfo? Info, ImmutableArray<PartitionInfo> Partitions)
{
    public static TopicChange Missing(string name) => new(name, null, []);
}
