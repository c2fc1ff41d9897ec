using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Configs;

/// <summary>One type of resource of the config APIs. The services that it calls check the caller's rights.</summary>
internal interface IConfigResource
{
    ConfigResourceType Type { get; }

    KafkaError ErrorOf(ErrorCode code);

    Task<ConfigDescription[]> DescribeAsync(KafkaCall call, string name);

    Task AlterAsync(KafkaCall call, string name, ConfigEdit edit);

    /// <summary>The names for ListConfigResources. The caller has DescribeConfigs on the cluster.</summary>
    Task<IEnumerable<string>> ListAsync(KafkaCall call);
}
