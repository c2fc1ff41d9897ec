using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Kafka.Configs;

/// <summary>Reports a broker's log level as that of Kafka's root logger.</summary>
internal sealed class LoggerConfigResource(ClientServices services) : IConfigResource
{
    private static readonly (LogLevel Level, string Name)[] Levels =
    [
        (LogLevel.Trace, "TRACE"),
        (LogLevel.Debug, "DEBUG"),
        (LogLevel.Information, "INFO"),
        (LogLevel.Warning, "WARN"),
        (LogLevel.Error, "ERROR"),
    ];

    private readonly BrokerService _brokers = new(services);

    public ConfigResourceType Type => ConfigResourceType.BrokerLogger;

    public KafkaError ErrorOf(ErrorCode code) => KafkaErrors.OfCluster(code);

    public Task<ConfigDescription[]> DescribeAsync(KafkaCall call, string name)
    {
        BrokerConfigResource.RequireOwn(name, _brokers.ReadOptions(call).BrokerId);
        var level = Array.Find(Levels, one => services.Logger.IsEnabled(one.Level)).Name ?? "FATAL";
        return Task.FromResult<ConfigDescription[]>(
            [new("root", level, ConfigSource.BrokerLogger, ConfigType.String) { IsReadOnly = true }]);
    }

    public Task AlterAsync(KafkaCall call, string name, ConfigEdit edit) => throw new KafkaErrorException(
        KafkaError.InvalidRequest, "Log levels cannot be changed at run time. Set them in the broker's configuration.");

    public Task<IEnumerable<string>> ListAsync(KafkaCall call) =>
        Task.FromResult(BrokerConfigResource.BrokerNames(services));
}
