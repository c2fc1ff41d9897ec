using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Configs;

/// <summary>Brokers do not collect client metrics (KIP-714), so there are no subscriptions to them.</summary>
internal sealed class ClientMetricsConfigResource(ClientServices services) : IConfigResource
{
    private readonly BrokerService _brokers = new(services);

    public ConfigResourceType Type => ConfigResourceType.ClientMetrics;

    public KafkaError ErrorOf(ErrorCode code) => KafkaErrors.OfCluster(code);

    public Task<ConfigDescription[]> DescribeAsync(KafkaCall call, string name)
    {
        _brokers.ReadOptions(call);
        return Task.FromResult<ConfigDescription[]>([]);
    }

    public Task AlterAsync(KafkaCall call, string name, ConfigEdit edit) => throw new KafkaErrorException(
        KafkaError.InvalidRequest, "Client metrics subscriptions (KIP-714) are not supported.");

    public Task<IEnumerable<string>> ListAsync(KafkaCall call) => Task.FromResult(Enumerable.Empty<string>());
}
