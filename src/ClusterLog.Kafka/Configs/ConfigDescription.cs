using System.Globalization;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;

namespace ClusterLog.Kafka.Configs;

/// <summary>A setting of a resource, as DescribeConfigs reports it.</summary>
internal sealed record ConfigDescription(string Name, string? Value, ConfigSource Source, ConfigType Type)
{
    public bool IsReadOnly { get; init; }

    public string? Documentation { get; init; }

    /// <summary>What would apply if the setting were not set, in order of precedence.</summary>
    public ConfigSynonym[] Fallbacks { get; init; } = [];

    /// <summary>As in Kafka, the first synonym is the one that gives the value.</summary>
    public ConfigSynonym[] Synonyms =>
        Source == ConfigSource.Default && Fallbacks.Length > 0 ? Fallbacks : [new(Name, Value, Source), .. Fallbacks];

    public static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
