using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Stores a topic's growths with its settings, so that backups and links carry them.</summary>
internal static class SplitsDescriptor
{
    public static readonly Setting<TopicConfig, TopicSplits?> Splits = new(
        "splits", new SplitsType(), config => config.Splits, (config, value) => config with { Splits = value })
    {
        Level = FeatureLevel.OrderedGrowth,
        IsReadOnly = true,
        IsListed = _ => false,
    };

    private sealed class SplitsType : SettingType<TopicSplits?>
    {
        public override string? Parse(string name, string text, out TopicSplits? value)
        {
            value = null;
            return $"{name} cannot be set";
        }

        public override string Format(TopicSplits? value) =>
            string.Join(',', value?.Steps.Select(static step => $"{step.From}>{step.To}") ?? []);

        public override string? Refuse(string name, TopicSplits? value) => null;

        public override void Write(ref WireWriter writer, TopicSplits? value)
        {
            if (value is null)
            {
                writer.WriteNil();
                return;
            }

            TopicSplits.Write(ref writer, value);
        }

        public override TopicSplits? Read(ref WireReader reader) =>
            reader.TryReadNil() ? null : TopicSplits.Read(ref reader);
    }
}
