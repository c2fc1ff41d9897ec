using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The topic settings that concern growth.</summary>
internal static class GrowthDescriptors
{
    /// <summary>A topic's growths are stored with its settings, so that backups and links carry them.</summary>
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

    public static readonly Setting<TopicConfig, CompactionScope> Scope = new(
        TopicSetting.CompactionScope,
        new ChoiceType<CompactionScope>(
            ("auto", CompactionScope.Auto), ("partition", CompactionScope.Partition), ("topic", CompactionScope.Topic)),
        config => config.CompactionScope,
        (config, value) => config with { CompactionScope = value })
    {
        Level = FeatureLevel.ExactGrowth,
        IsListed = config => config.CompactionScope != CompactionScope.Auto,
    };

    public static readonly Setting<TopicConfig, bool> Ordered = new(
        TopicSetting.OrderedGrowth,
        new ChoiceType<bool>(("true", true), ("false", false)),
        config => config.OrderedGrowth,
        (config, value) => config with { OrderedGrowth = value })
    {
        Level = FeatureLevel.ExactGrowth,
        IsListed = config => config.OrderedGrowth,
    };
}
