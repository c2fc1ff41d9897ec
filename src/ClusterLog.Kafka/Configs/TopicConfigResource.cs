using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Kafka.Configs;

/// <summary>Reads and changes topic settings. A replacement leaves the settings that Kafka lacks as they are.</summary>
internal sealed class TopicConfigResource(ClientServices services) : IConfigResource
{
    private readonly TopicService _topics = new(services);
    private readonly TopicPreviewService _previews = new(services);

    public ConfigResourceType Type => ConfigResourceType.Topic;

    public KafkaError ErrorOf(ErrorCode code) => KafkaErrors.OfConfig(code);

    public Task<ConfigDescription[]> DescribeAsync(KafkaCall call, string name)
    {
        var topic = Find(call, name, AclOperation.DescribeConfigs);
        var settings = TopicConfigs.Describe(topic, services.Options);
        var origin = LinkRules.SourceClusterOf(services.Metadata.Snapshot, topic);
        return Task.FromResult(origin.Length == 0 ? settings : [.. settings, TopicConfigs.DescribeOrigin(origin)]);
    }

    public Task AlterAsync(KafkaCall call, string name, ConfigEdit edit)
    {
        var topic = Find(call, name, AclOperation.AlterConfigs);
        var current = TopicConfigs.Describe(topic, services.Options);
        var settings = TopicConfigs.ToSettings(edit
            .Resetting(KafkaTopicSettings.All.Select(static setting => setting.Name))
            .Resolve(list => Array.Find(current, one => one.Type == ConfigType.List && one.Name == list)?.Value));
        return edit.ValidateOnly || settings.Length == 0
            ? _previews.AlterAsync(call, name, settings)
            : _topics.AlterAsync(call, name, topic.Id, settings, timeoutMs: 0);
    }

    public Task<IEnumerable<string>> ListAsync(KafkaCall call)
    {
        services.RequireCaughtUp();
        var access = call.Access;
        return Task.FromResult(
            from topic in services.Metadata.Snapshot.Topics.Values
            where !topic.IsInternal && access.CanSee(AclResourceType.Topic, topic.Name)
            select topic.Name);
    }

    private TopicInfo Find(KafkaCall call, string name, AclOperation operation)
    {
        try
        {
            return _previews.Find(call, name, operation);
        }
        catch (BrokerException error) when (error.Code == ErrorCode.UnknownTopic && !TopicName.IsValid(name))
        {
            throw new KafkaErrorException(
                KafkaError.InvalidTopic, $"'{PrintableText.Shorten(name)}' is not a valid topic name.");
        }
    }
}
