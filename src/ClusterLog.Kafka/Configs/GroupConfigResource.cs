using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Kafka.Configs;

/// <summary>
/// Reads and changes the settings of groups, which need not exist. <c>paused</c> is the state of an existing group, so
/// a replacement that leaves it out does not change it.
/// </summary>
internal sealed class GroupConfigResource(ClientServices services) : IConfigResource
{
    private const string Paused = SubscriptionSetting.Paused;

    private readonly GroupSettingsService _settings = new(services);
    private readonly GroupPauseService _pauses = new(services);

    public ConfigResourceType Type => ConfigResourceType.Group;

    public KafkaError ErrorOf(ErrorCode code) => code switch
    {
        ErrorCode.AccessDenied => KafkaError.GroupAuthorizationFailed,
        ErrorCode.UnknownGroup => KafkaError.GroupIdNotFound,
        ErrorCode.NotLeader or ErrorCode.LeaderNotAvailable => KafkaError.RequestTimedOut,
        ErrorCode.TooManyGroups or ErrorCode.CatalogFull => KafkaError.PolicyViolation,
        ErrorCode.CatalogConflict or ErrorCode.UnknownSubscription => KafkaError.RequestTimedOut,
        _ => KafkaErrors.OfConfig(code),
    };

    public async Task<ConfigDescription[]> DescribeAsync(KafkaCall call, string name)
    {
        var settings = _settings.Describe(call, name);
        var paused = await _pauses.IsPausedAsync(call, name)
            ? new ConfigDescription(Paused, "true", ConfigSource.Group, ConfigType.Boolean)
            : new ConfigDescription(Paused, "false", ConfigSource.Default, ConfigType.Boolean);
        return [.. GroupSetting.All.Select(one => Describe(settings, one)), paused];
    }

    public async Task AlterAsync(KafkaCall call, string name, ConfigEdit edit)
    {
        var values = edit.Resolve(static _ => null);
        var changes = values.Where(static one => one.Name != Paused)
            .Select(static one => (one.Name, one.Value))
            .ToArray();
        if (Array.Find(values, static one => one.Name == Paused) is not { } paused)
        {
            await _settings.AlterAsync(call, name, changes, edit.IsReplacement, edit.ValidateOnly);
            return;
        }

        // Invalid settings must not leave the group paused.
        await _settings.AlterAsync(call, name, changes, edit.IsReplacement, isValidation: true);
        var isPaused = ParsePaused(paused.Value ?? "false");
        if (edit.ValidateOnly)
        {
            await _pauses.PreviewAsync(call, name);
            return;
        }

        await _pauses.SetAsync(call, name, isPaused, timeoutMs: 0);
        if (changes.Length > 0 || edit.IsReplacement)
        {
            call.AuditSuccess();
            await _settings.AlterAsync(call, name, changes, edit.IsReplacement, isValidation: false);
        }
    }

    /// <summary>As in Kafka, the groups that have settings.</summary>
    public Task<IEnumerable<string>> ListAsync(KafkaCall call) => Task.FromResult(_settings.List(call));

    private static bool ParsePaused(string text) => bool.TryParse(text, out var isPaused)
        ? isPaused
        : throw new KafkaErrorException(
            KafkaError.InvalidConfig, $"{Paused} must be true or false; found '{PrintableText.Shorten(text)}'.");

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
