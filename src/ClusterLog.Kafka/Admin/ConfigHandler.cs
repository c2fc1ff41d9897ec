using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Kafka.Admin;

/// <summary>Reads and changes topic settings. Broker settings are read-only.</summary>
internal sealed class ConfigHandler(ClientServices services)
{
    private readonly TopicService _topics = new(services);
    private readonly TopicPreviewService _previews = new(services);
    private readonly BrokerService _brokers = new(services);

    public async Task<DescribeConfigsResponse> DescribeAsync(KafkaRequest request, DescribeConfigsRequest body) => new(
        request.ThrottleMs,
        await body.Resources.DistinctBy(static resource => (resource.Type, resource.Name)).MapAsync(async resource =>
        {
            var (error, message, entries) = await request.CallAsync(
                code => resource.Type == ConfigResourceType.Topic ? KafkaErrors.OfTopic(code) : KafkaErrors.OfCluster(code),
                call => Task.FromResult(Describe(call, resource)));
            return new DescribeConfigsResponse.Resource(error, message, resource.Type, resource.Name,
            [
                .. from entry in entries ?? []
                   where resource.Keys is null or [] || resource.Keys.Contains(entry.Name)
                   select new DescribeConfigsResponse.Config(entry, body.IncludeSynonyms ? [new(entry.Name, entry.Value, entry.Source)] : []),
            ]);
        }));

    /// <summary>As in Kafka, settings that are left out return to their defaults. Those that Kafka lacks stay.</summary>
    public async Task<AlterConfigsResponse> ReplaceAsync(KafkaRequest request, AlterConfigsRequest body) => new(
        request.ThrottleMs,
        await body.Resources.MapAsync(resource => AlterAsync(request, resource.Type, resource.Name, body.ValidateOnly, _ => resource.Configs.Concat(
            TopicConfigs.KafkaNames.Except(resource.Configs.Select(static config => config.Name)).Select(static name => new ConfigValue(name, null))))));

    public async Task<AlterConfigsResponse> ChangeAsync(KafkaRequest request, IncrementalAlterConfigsRequest body) => new(
        request.ThrottleMs,
        await body.Resources.MapAsync(resource => AlterAsync(request, resource.Type, resource.Name, body.ValidateOnly, topic =>
            resource.Changes.Select(change => new ConfigValue(change.Name, ValueAfter(change, topic.Config))))));

    private ConfigEntry[] Describe(KafkaCall call, DescribeConfigsRequest.Resource resource)
    {
        if (resource.Type == ConfigResourceType.Topic)
        {
            return TopicConfigs.Describe(_previews.Find(call, resource.Name, AclOperation.DescribeConfigs), services.Options.Limits);
        }

        var options = _brokers.ReadOptions(call);
        return resource.Type != ConfigResourceType.Broker || (resource.Name.Length > 0 && resource.Name != TopicConfigs.Text(options.BrokerId))
            ? throw new KafkaErrorException(KafkaError.InvalidRequest, $"This broker describes the settings of topics and of broker {options.BrokerId}.")
            :
            [
                new("broker.id", TopicConfigs.Text(options.BrokerId), true, ConfigSource.Broker),
                new("auto.create.topics.enable", options.Kafka.AutoCreateTopics ? "true" : "false", true, ConfigSource.Broker),
                new("num.partitions", TopicConfigs.Text(options.Topics.PartitionsDefault), true, ConfigSource.Broker),
                new("default.replication.factor", TopicConfigs.Text(options.Topics.ReplicasDefault), true, ConfigSource.Broker),
                new("message.max.bytes", TopicConfigs.Text(options.Limits.RecordBytesMax), true, ConfigSource.Broker),
                new("socket.request.max.bytes", TopicConfigs.Text(options.Limits.FrameBytesMax), true, ConfigSource.Broker),
            ];
    }

    private async Task<AlterConfigsResponse.Resource> AlterAsync(
        KafkaRequest request, ConfigResourceType type, string name, bool validateOnly, Func<TopicInfo, IEnumerable<ConfigValue>> configsFor)
    {
        var (error, message, _) = await request.RunAsync(KafkaErrors.OfConfig, call =>
        {
            var topic = type == ConfigResourceType.Topic
                ? _previews.Find(call, name, AclOperation.AlterConfigs)
                : throw new KafkaErrorException(KafkaError.InvalidRequest, "Only topic settings can be changed. Brokers read theirs at startup.");
            var settings = TopicConfigs.ToSettings(configsFor(topic), topic.ReplicaCount);
            return validateOnly || settings.Length == 0
                ? _previews.AlterAsync(call, name, settings)
                : _topics.AlterAsync(call, name, topic.Id, settings, timeoutMs: 0);
        });
        return new(error, message, type, name);
    }

    private static string? ValueAfter(IncrementalAlterConfigsRequest.Change change, TopicConfig config) => change switch
    {
        (_, ConfigOperation.Set, { } value) => value,
        (_, ConfigOperation.Delete, _) => null,
        (TopicConfigs.CleanupPolicy, ConfigOperation.Append, { } list) => string.Join(',', Split(TopicConfigs.CleanupOf(config)).Union(Split(list))),
        (TopicConfigs.CleanupPolicy, ConfigOperation.Subtract, { } list) => string.Join(',', Split(TopicConfigs.CleanupOf(config)).Except(Split(list))),
        _ => throw new KafkaErrorException(
            KafkaError.InvalidConfig,
            $"Operation {change.Operation} on {PrintableText.Shorten(change.Name)} lacks a value or needs a list "
            + "setting."),
    };

    private static string[] Split(string list) => list.Split(',', StringSplitOptions.TrimEntries);
}
