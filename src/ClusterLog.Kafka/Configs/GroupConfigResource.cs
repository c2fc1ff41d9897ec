using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Configs;

/// <summary>Reads and changes the settings of groups, which need not exist.</summary>
internal sealed class GroupConfigResource(ClientServices services) : IConfigResource
{
    private readonly GroupSettingsService _settings = new(services);

    public ConfigResourceType Type => ConfigResourceType.Group;

    public KafkaError ErrorOf(ErrorCode code) => code switch
    {
        ErrorCode.AccessDenied => KafkaError.GroupAuthorizationFailed,
        ErrorCode.TooManyGroups or ErrorCode.CatalogFull => KafkaError.PolicyViolation,
        ErrorCode.CatalogConflict or ErrorCode.UnknownSubscription => KafkaError.RequestTimedOut,
        _ => KafkaErrors.OfConfig(code),
    };

    public Task<ConfigDescription[]> DescribeAsync(KafkaCall call, string name)
    {
        var settings = _settings.Describe(call, name);
        return Task.FromResult<ConfigDescription[]>([.. GroupSetting.All.Select(one => Describe(settings, one))]);
    }

    public Task AlterAsync(KafkaCall call, string name, ConfigEdit edit)
    {
        var changes = Array.ConvertAll(edit.Resolve(static _ => null), static one => (one.Name, one.Value));
        return _settings.AlterAsync(call, name, changes, edit.IsReplacement, edit.ValidateOnly);
    }

    /// <summary>As in Kafka, the groups that have settings.</summary>
    public Task<IEnumerable<string>> ListAsync(KafkaCall call) => Task.FromResult(_settings.List(call));

    private ConfigDescription Describe(GroupSettings settings, GroupSetting setting)
    {
        var source = settings.IsSet(setting) ? ConfigSource.Group : ConfigSource.Default;
        return new(setting.Name, EffectiveValue(settings, setting), source, setting.Type);
    }

    // The defaults of these depend on the broker, and on each other.
    private string EffectiveValue(GroupSettings settings, GroupSetting setting)
    {
        var session = services.Options.Groups.KafkaSession;
        var (consumer, share) = (settings.ConsumerTiming(session), settings.ShareTiming(session));
        return setting == GroupSetting.ConsumerSession ? ConfigDescription.Text(consumer.SessionMs)
            : setting == GroupSetting.ConsumerHeartbeat ? ConfigDescription.Text(consumer.IntervalMs)
            : setting == GroupSetting.ShareSession ? ConfigDescription.Text(share.SessionMs)
            : setting == GroupSetting.ShareHeartbeat ? ConfigDescription.Text(share.IntervalMs)
            : settings.ValueOf(setting);
    }
}
