using ClusterLog.Broker.Services;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;

namespace ClusterLog.Kafka.Configs;

/// <summary>The config rows of the API table.</summary>
internal static class ConfigApis
{
    public static KafkaApi[] Of(ClientServices services)
    {
        IConfigResource[] resources =
        [
            new TopicConfigResource(services),
            new BrokerConfigResource(services),
            new LoggerConfigResource(services),
            new ClientMetricsConfigResource(services),
            new GroupConfigResource(services),
        ];
        var configs = new ConfigHandler(new(services), resources);
        return
        [
            KafkaApi.Of<DescribeConfigsRequest, DescribeConfigsResponse>(configs.DescribeAsync),
            KafkaApi.Of<AlterConfigsRequest, AlterConfigsResponse>(configs.ReplaceAsync),
            KafkaApi.Of<IncrementalAlterConfigsRequest, AlterConfigsResponse>(configs.ChangeAsync),
            KafkaApi.Of<ListConfigResourcesRequest, ListConfigResourcesResponse>(configs.ListAsync),
        ];
    }
}
