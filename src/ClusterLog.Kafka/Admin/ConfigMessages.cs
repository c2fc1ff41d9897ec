using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

internal enum ConfigResourceType : sbyte
{
    Topic = 2,
    Broker = 4,
    BrokerLogger = 8,
    ClientMetrics = 16,
    Group = 32,
}

internal enum ConfigSource : sbyte
{
    Topic = 1,
    DynamicBroker = 2,
    DynamicDefault = 3,
    Broker = 4,
    Default = 5,
    BrokerLogger = 6,
    Group = 8,
}

internal enum ConfigOperation : sbyte
{
    Set,
    Delete,
    Append,
    Subtract,
}

internal sealed record ConfigValue(string Name, string? Value);

internal sealed record ConfigEntry(string Name, string? Value, bool IsReadOnly, ConfigSource Source, bool IsSensitive = false);

internal sealed record ConfigSynonym(string Name, string? Value, ConfigSource Source);

internal sealed record ConfigChange(string Name, ConfigOperation Operation, string? Value);

[Api(32, 1, 4, Flexible = 4)]
internal sealed record DescribeConfigsRequest(
    DescribeConfigsRequest.Resource[] Resources, bool IncludeSynonyms, [Since(3)] bool IncludeDocumentation = false)
{
    public sealed record Resource(ConfigResourceType Type, string Name, string[]? Keys);
}

internal sealed record DescribeConfigsResponse(int ThrottleMs, DescribeConfigsResponse.Resource[] Resources)
{
    public sealed record Resource(KafkaError Error, string? Message, ConfigResourceType Type, string Name, Config[] Configs);

    public sealed record Config(
        string Name,
        string? Value,
        bool IsReadOnly,
        ConfigSource Source,
        bool IsSensitive,
        ConfigSynonym[] Synonyms,
        [Since(3)] ConfigType Type,
        [Since(3)] string? Documentation);
}

[Api(33, 0, 2, Flexible = 2)]
internal sealed record AlterConfigsRequest(AlterConfigsRequest.Resource[] Resources, bool ValidateOnly)
{
    public sealed record Resource(ConfigResourceType Type, string Name, ConfigValue[] Configs);
}

[Api(44, 0, 1, Flexible = 1)]
internal sealed record IncrementalAlterConfigsRequest(IncrementalAlterConfigsRequest.Resource[] Resources, bool ValidateOnly)
{
    public sealed record Resource(ConfigResourceType Type, string Name, ConfigChange[] Changes);
}

internal sealed record AlterConfigsResponse(int ThrottleMs, AlterConfigsResponse.Resource[] Resources)
{
    public sealed record Resource(KafkaError Error, string? Message, ConfigResourceType Type, string Name);
}

[Api(74, 0, 1, Flexible = 0)]
internal sealed record ListConfigResourcesRequest([Since(1)] ConfigResourceType[] Types);

internal sealed record ListConfigResourcesResponse(
    int ThrottleMs, KafkaError Error, ListConfigResourcesResponse.Resource[] Resources)
{
    public sealed record Resource(string Name, [Since(1)] ConfigResourceType Type);
}
