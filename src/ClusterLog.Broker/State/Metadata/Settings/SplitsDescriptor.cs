using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Stores a topic's growths with its settings, so that backups and links carry them.</summary>
internal static class SplitsDescriptor
{
    public static readonly Setting<TopicConfig, TopicSplits?> Splits = new(
        "splits",
        new RecordType<TopicSplits>(TopicSplits.Read, TopicSplits.Write, one => $"{one.Last.From}>{one.Last.To}"),
        config => config.Splits,
        (config, value) => config with { Splits = value })
    {
        Level = FeatureLevel.OrderedGrowth,
        IsReadOnly = true,
        IsListed = _ => false,
    };
}
