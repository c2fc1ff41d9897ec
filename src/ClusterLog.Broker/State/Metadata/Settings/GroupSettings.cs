using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The settings of a Kafka group, which need not exist. They are one catalog entry, with a line <c>name=value</c> for
/// each that is set. Immutable.
/// </summary>
internal sealed class GroupSettings
{
    /// <summary>The kind of catalog entry. Only brokers write it.</summary>
    public const string Kind = "clusterlog.group-settings";

    private const int HeartbeatsPerSession = 3;

    private readonly ImmutableSortedDictionary<string, string> _values;

    private GroupSettings(ImmutableSortedDictionary<string, string> values) => _values = values;

    public static GroupSettings None { get; } =
        new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));

    public bool IsEmpty => _values.IsEmpty;

    public bool AllowsRenew => ValueOf(GroupSetting.Renew) == "true";

    public bool ReadsParentsFirst => ValueOf(GroupSetting.ParentsFirst) == "true";

    public static CatalogKey KeyOf(string group) => new(Kind, AclResourceType.Group, group);

    public static GroupSettings Of(MetadataSnapshot snapshot, string group) =>
        snapshot.Catalog.Find(KeyOf(group)) is { } entry ? Decode(entry.Value.Span) : None;

    /// <summary>Skips lines that are not valid settings.</summary>
    public static GroupSettings Decode(ReadOnlySpan<byte> bytes)
    {
        var values = None._values.ToBuilder();
        foreach (var line in Encoding.UTF8.GetString(bytes).Split('\n'))
        {
            if (line.Split('=') is [var name, var text] && GroupSetting.Find(name)?.Normalize(text) is { } value)
            {
                values[name] = value;
            }
        }

        return new(values.ToImmutable());
    }

    public byte[] Encode() =>
        Encoding.UTF8.GetBytes(string.Join('\n', _values.Select(static one => $"{one.Key}={one.Value}")));

    public bool IsSet(GroupSetting setting) => _values.ContainsKey(setting.Name);

    public string ValueOf(GroupSetting setting) => _values.GetValueOrDefault(setting.Name, setting.Default);

    /// <summary>Sets a value, or resets it if the text is null.</summary>
    /// <exception cref="BrokerException">InvalidArgument: an unknown name or an invalid value.</exception>
    public GroupSettings With(string name, string? text)
    {
        var setting = GroupSetting.Find(name)
            ?? throw new BrokerException(
                ErrorCode.InvalidArgument, $"Unknown group setting '{PrintableText.Shorten(name)}'.");
        if (text is null)
        {
            return new(_values.Remove(name));
        }

        var value = setting.Normalize(text.Trim())
            ?? throw new BrokerException(
                ErrorCode.InvalidArgument, $"{name} must be {setting.Allowed}; found '{PrintableText.Shorten(text)}'.");
        return new(_values.SetItem(name, value));
    }

    /// <param name="defaultSession">The broker's <c>Groups.KafkaSession</c>.</param>
    public MemberTiming ConsumerTiming(TimeSpan defaultSession) =>
        TimingOf(GroupSetting.ConsumerSession, GroupSetting.ConsumerHeartbeat, defaultSession);

    /// <inheritdoc cref="ConsumerTiming"/>
    public MemberTiming ShareTiming(TimeSpan defaultSession) =>
        TimingOf(GroupSetting.ShareSession, GroupSetting.ShareHeartbeat, defaultSession);

    /// <summary>The change that gives a subscription this group's values of some settings.</summary>
    public SubscriptionSettingsChange ToChange(IEnumerable<GroupSetting> settings) =>
        SubscriptionDescriptors.Table.ParseChange<SubscriptionSettingsChange>(
            settings.Select(setting => KeyValuePair.Create(setting.Name, ValueOf(setting))),
            SubscriptionSettings.Default);

    /// <summary>The settings of a new subscription. As in Kafka, records come again at once and in order.</summary>
    public SubscriptionSettings ToSubscription(string group, string name, int level) =>
        ToChange(GroupSetting.OfSubscriptions(level)).ApplyTo(new SubscriptionSettings
        {
            ShareGroup = group,
            DeadLetterTopic = ShareSubscriptions.DeadLetterTopicOf(name),
            BackoffMs = 0,
            Policy = QueuePolicy.None with { RequeuesByOffset = true, SkipsIsolation = true },
        });

    private MemberTiming TimingOf(GroupSetting session, GroupSetting heartbeat, TimeSpan defaultSession)
    {
        var sessionMs = IsSet(session) ? NumberOf(session) : (int)defaultSession.TotalMilliseconds;
        var intervalMs = NumberOf(heartbeat);
        return new(sessionMs, IsSet(heartbeat) ? intervalMs : Math.Min(intervalMs, sessionMs / HeartbeatsPerSession));
    }

    private int NumberOf(GroupSetting setting) => int.Parse(ValueOf(setting), CultureInfo.InvariantCulture);
}

/// <summary>A member's session timeout and heartbeat interval.</summary>
internal readonly record struct MemberTiming(int SessionMs, int IntervalMs);
