using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>One of Kafka's group settings.</summary>
/// <param name="Name">Kafka's name.</param>
/// <param name="Default">Its value while it is not set.</param>
/// <param name="Allowed">The valid values in words, for errors.</param>
/// <param name="Normalize">Returns the text to store, or null if the value is invalid.</param>
internal sealed partial record GroupSetting(
    string Name, string Default, string Allowed, Func<string, string?> Normalize)
{
    public const string Latest = "latest";
    public const string Earliest = "earliest";

    private const string ByDuration = "by_duration:";
    private const int TextLengthMax = 64;
    private const int SessionMsMax = 1_800_000;

    public static GroupSetting ConsumerSession { get; } =
        Number("consumer.session.timeout.ms", 45_000, 1_000, SessionMsMax);

    // Moving a partition takes up to two intervals, so this is shorter than Kafka's.
    public static GroupSetting ConsumerHeartbeat { get; } =
        Number("consumer.heartbeat.interval.ms", 1_000, 100, SessionMsMax);

    public static GroupSetting ShareSession { get; } = Number("share.session.timeout.ms", 45_000, 1_000, SessionMsMax);

    public static GroupSetting ShareHeartbeat { get; } =
        Number("share.heartbeat.interval.ms", 5_000, 100, SessionMsMax);

    public static GroupSetting LockDuration { get; } =
        Number("share.record.lock.duration.ms", 30_000, 1_000, (int)SubscriptionSettings.DurationMsMax);

    public static GroupSetting DeliveryLimit { get; } =
        Number("share.delivery.count.limit", 5, 2, SubscriptionSettings.FailuresMaxMax);

    public static GroupSetting RecordLocks { get; } = Number("share.partition.max.record.locks", 2_000, 100);

    public static GroupSetting OffsetReset { get; } = new(
        "share.auto.offset.reset",
        Latest,
        "latest, earliest or by_duration: with an ISO 8601 duration such as PT1H",
        static text => text is Latest or Earliest || ParseDuration(text) is not null ? text : null);

    public static GroupSetting Renew { get; } = Flag("share.renew.acknowledge.enable", "true");

    /// <summary>
    /// Not Kafka's: in a grown topic, the group waits for a parent even before its first commit there.
    /// </summary>
    public static GroupSetting ParentsFirst { get; } = Flag("consumer.parents.first", "false");

    public static GroupSetting Isolation { get; } = new(
        SubscriptionSetting.ShareIsolationLevel,
        "read_committed",
        "read_committed or read_uncommitted",
        static text => text is "read_committed" or "read_uncommitted" ? text : null);

    public static IReadOnlyList<GroupSetting> All { get; } =
    [
        ConsumerSession, ConsumerHeartbeat, ShareSession, ShareHeartbeat, LockDuration, DeliveryLimit, RecordLocks,
        OffsetReset, Renew, Isolation, ParentsFirst,

        // The rest are stored and reported, and have no effect.
        Number("consumer.assignment.interval.ms", 1_000, 0),
        Number("share.assignment.interval.ms", 1_000, 0),
        Number("streams.session.timeout.ms", 45_000, 1),
        Number("streams.heartbeat.interval.ms", 5_000, 1),
        Number("streams.num.standby.replicas", 0, 0),
        Number("streams.initial.rebalance.delay.ms", 3_000, 0),
        Number("streams.assignment.interval.ms", 1_000, 0),
    ];

    public ConfigType Type { get; private init; } = ConfigType.String;

    /// <summary>Those that are settings of a share group's subscriptions, which know them by the same names.</summary>
    public static IReadOnlyList<GroupSetting> OfSubscriptions(int level) => level >= FeatureLevel.Failover
        ? [LockDuration, DeliveryLimit, RecordLocks, Isolation]
        : [LockDuration, DeliveryLimit, RecordLocks];

    public static GroupSetting? Find(string name) => All.FirstOrDefault(setting => setting.Name == name);

    /// <summary>The duration in a value such as <c>by_duration:PT1H</c>; null for any other text.</summary>
    public static TimeSpan? ParseDuration(string text)
    {
        if (text.Length > TextLengthMax || !text.StartsWith(ByDuration, StringComparison.Ordinal))
        {
            return null;
        }

        try
        {
            var duration = text[ByDuration.Length..].ToUpperInvariant();
            return DaysAndTime().IsMatch(duration) ? XmlConvert.ToTimeSpan(duration) : null;
        }
        catch (Exception error) when (error is FormatException or OverflowException)
        {
            return null;
        }
    }

    private static GroupSetting Flag(string name, string initial) => new(
        name,
        initial,
        "true or false",
        static text => !bool.TryParse(text, out var flag) ? null : flag ? "true" : "false")
    {
        Type = ConfigType.Boolean,
    };

    private static GroupSetting Number(string name, int initial, int min, int max = int.MaxValue)
    {
        var culture = CultureInfo.InvariantCulture;
        return new(
            name,
            initial.ToString(culture),
            $"a whole number from {min} to {max}",
            text => int.TryParse(text, culture, out var value) && value >= min && value <= max
                ? value.ToString(culture)
                : null)
        {
            Type = ConfigType.Int,
        };
    }

    // Kafka accepts no years, months or negative durations.
    [GeneratedRegex(@"\AP([0-9]+D)?(T[0-9.HMS]+)?\z")]
    private static partial Regex DaysAndTime();
}
