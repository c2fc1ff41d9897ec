using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

internal enum ConfigResourceType : sbyte
{
    Topic = 2,
    Broker = 4,
}

internal enum ConfigSource : sbyte
{
    Topic = 1,
    Broker = 4,
    Default = 5,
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

[Api(32, 1, 2)]
internal sealed record DescribeConfigsRequest(DescribeConfigsRequest.Resource[] Resources, bool IncludeSynonyms)
{
    public sealed record Resource(ConfigResourceType Type, string Name, string[]? Keys);
}

internal sealed record DescribeConfigsResponse(int ThrottleMs, DescribeConfigsResponse.Resource[] Resources)
{
    public sealed record Resource(KafkaError Error, string? Message, ConfigResourceType Type, string Name, Config[] Configs);

    public sealed record Config(ConfigEntry Entry, Synonym[] Synonyms);

    public sealed record Synonym(string Name, string? Value, ConfigSource Source);
}

[Api(33, 0, 2, Flexible = 2)]
internal sealed record AlterConfigsRequest(AlterConfigsRequest.Resource[] Resources, bool ValidateOnly)
{
    public sealed record Resource(ConfigResourceType Type, string Name, ConfigValue[] Configs);
}

[Api(44, 0, 1, Flexible = 1)]
internal sealed record IncrementalAlterConfigsRequest(IncrementalAlterConfigsRequest.Resource[] Resources, bool ValidateOnly)
{
    public sealed record Resource(ConfigResourceType Type, string Name, Change[] Changes);

    public sealed record Change(string Name, ConfigOperation Operation, string? Value);
}

internal sealed record AlterConfigsResponse(int ThrottleMs, AlterConfigsResponse.Resource[] Resources)
{
    public sealed record Resource(KafkaError Error, string? Message, ConfigResourceType Type, string Name);
}
