using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>What restores and links store with a topic's settings. Users neither see nor set it.</summary>
internal static class CopyDescriptors
{
    public static readonly Setting<TopicConfig, TopicLineage?> Lineage = new(
        "lineage",
        new RecordType<TopicLineage>(TopicLineage.Read, TopicLineage.Write, lineage => $"{lineage.TopicId}"),
        config => config.Lineage,
        (config, value) => config with { Lineage = value })
    {
        Level = FeatureLevel.Failover,
        IsReadOnly = true,
        IsListed = _ => false,
    };

    public static readonly Setting<TopicConfig, long> IdleGraceEnd = new(
        "idle.grace.end",
        NumberType.Duration(min: 0),
        config => config.IdleGraceEndMs,
        (config, value) => config with { IdleGraceEndMs = value })
    {
        Level = FeatureLevel.Failover,
        IsReadOnly = true,
        IsListed = _ => false,
    };
}
