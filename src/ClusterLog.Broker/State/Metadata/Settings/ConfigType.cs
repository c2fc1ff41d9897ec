namespace ClusterLog.Broker.State.Metadata;

/// <summary>The type of a Kafka setting, with its number in DescribeConfigs.</summary>
internal enum ConfigType : sbyte
{
    Unknown,
    Boolean,
    String,
    Int,
    Short,
    Long,
    Double,
    List,
}
