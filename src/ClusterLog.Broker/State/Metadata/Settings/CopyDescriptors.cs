using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>What restores and links store with a topic's settings. Users neither see nor set it.</summary>
internal static class CopyDescriptors
{
    public static readonly Setting<TopicConfig, TopicLineage?> Lineage = new(
        "lineage", new LineageType(), config => config.Lineage, (config, value) => config with { Lineage = value })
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

    private sealed class LineageType : SettingType<TopicLineage?>
    {
        public override string? Parse(string name, string text, out TopicLineage? value)
        {
            value = null;
            return $"{name} cannot be set";
        }

        public override string Format(TopicLineage? value) => $"{value?.TopicId}";

        public override string? Refuse(string name, TopicLineage? value) => null;

        public override void Write(ref WireWriter writer, TopicLineage? value)
        {
            if (value is null)
            {
                writer.WriteNil();
                return;
            }

            TopicLineage.Write(ref writer, value);
        }

        public override TopicLineage? Read(ref WireReader reader) =>
            reader.TryReadNil() ? null : TopicLineage.Read(ref reader);
    }
}
