using System.Globalization;
using ClusterLog.Broker.Foundation;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Filters;
using ClusterLog.Protocol.Text;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal static class SubscriptionSettingsText
{
    private const string None = "none";
    private const string Proportional = "proportional";
    private const string ByKey = "key";
    private const string Strict = "strict";
    private const string Weighted = "weighted";
    private const string Skip = "skip";
    private const string Park = "park";
    private const string Drop = "drop";
    private const string DeadLetter = "dead-letter";
    private const string ByTime = "time";
    private const string ByOffset = "offset";
    private const string True = "true";
    private const string False = "false";

    public static SubscriptionSettings Parse(string subscription, IReadOnlyList<KeyValuePair<string, string>> settings)
    {
        var parsed = ParseChange(subscription, settings).ApplyTo(DefaultOf(subscription));
        return parsed.Refuse() is { } problem ? throw Refusal($"A subscription's setting {problem}.") : parsed;
    }

    public static SubscriptionSettingsChange ParseChange(string subscription, IReadOnlyList<KeyValuePair<string, string>> settings)
    {
        var change = new SubscriptionSettingsChange();
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (name, given) in settings.Select(SettingInput.ForSubscription))
        {
            if (!seen.Add(name))
            {
                throw Refusal($"Each setting of a subscription is named once; found '{name}' more often.");
            }

            change = With(change, name, given == SettingText.Default ? DefaultOf(subscription, name) : given);
        }

        return change;
    }

    public static IReadOnlyList<KeyValuePair<string, string>> Format(SubscriptionSettings settings) =>
    [
        new(SubscriptionSetting.Lease, SettingText.FormatTime(settings.LeaseMs)),
        new(SubscriptionSetting.FailuresMax, Format(settings.FailuresMax)),
        new(SubscriptionSetting.Backoff, SettingText.FormatTime(settings.BackoffMs)),
        new(SubscriptionSetting.BackoffMax, SettingText.FormatTime(settings.BackoffMaxMs)),
        new(
            SubscriptionSetting.BackoffJitter,
            settings.JitterMs == SubscriptionSettings.Proportional ? Proportional : SettingText.FormatTime(settings.JitterMs)),
        new(SubscriptionSetting.DeadLetterTopic, OrNone(settings.DeadLetterTopic)),
        new(SubscriptionSetting.InFlightMax, Format(settings.InFlightMax)),
        new(SubscriptionSetting.Order, settings.IsByKey ? ByKey : None),
        new(SubscriptionSetting.Priority, settings.IsWeighted ? Weighted : Strict),
        new(SubscriptionSetting.RoutingKeys, OrNone(settings.RoutingKeys)),
        new(SubscriptionSetting.Filter, OrNone(settings.Filter)),
        new(SubscriptionSetting.DeadKeys, settings.IsParking ? Park : Skip),
        .. DepthLimitsText.Format(settings.Depth),
        new(SubscriptionSetting.Ttl, settings.Policy.TtlMs is { } ttl ? SettingText.FormatTime(ttl) : None),
        new(SubscriptionSetting.Discards, settings.Policy.DeadLettersDiscards is true ? DeadLetter : Drop),
        new(SubscriptionSetting.Requeue, settings.Policy.RequeuesByOffset is true ? ByOffset : ByTime),
        new(SubscriptionSetting.CrashIsolation, settings.Policy.SkipsIsolation is true ? False : True),
        new(SubscriptionSetting.IdleTimeout, settings.Policy.IdleMs is { } idle ? SettingText.FormatTime(idle) : None),
        new(SubscriptionSetting.AutoDelete, settings.Policy.AutoDeletes is true ? True : False),
    ];

    private static SubscriptionSettings DefaultOf(string subscription) => new() { DeadLetterTopic = subscription + SubscriptionInfo.DeadLetterSuffix };

    // Of a name that is unknown nothing: it is refused as that.
    private static string DefaultOf(string subscription, string name) =>
        Format(DefaultOf(subscription)).FirstOrDefault(setting => setting.Key == name).Value ?? "";

    private static SubscriptionSettingsChange With(SubscriptionSettingsChange change, string name, string value) => name switch
    {
        SubscriptionSetting.Lease => change with { LeaseMs = ParseTime(name, value) },
        SubscriptionSetting.FailuresMax => change with { FailuresMax = ParseCount(name, value) },
        SubscriptionSetting.Backoff => change with { BackoffMs = ParseTime(name, value) },
        SubscriptionSetting.BackoffMax => change with { BackoffMaxMs = ParseTime(name, value) },
        SubscriptionSetting.BackoffJitter => change with
        {
            JitterMs = value == Proportional ? SubscriptionSettings.Proportional : ParseTime(name, value, $"{Proportional} or "),
        },
        SubscriptionSetting.DeadLetterTopic => change with { DeadLetterTopic = OrEmpty(value) },
        SubscriptionSetting.InFlightMax => change with { InFlightMax = ParseCount(name, value) },
        SubscriptionSetting.Order => change with { IsByKey = ParseChoice(name, value, None, ByKey) },
        SubscriptionSetting.Priority => change with { IsWeighted = ParseChoice(name, value, Strict, Weighted) },
        SubscriptionSetting.RoutingKeys => change with { RoutingKeys = ParseRoutingKeys(value) },
        SubscriptionSetting.Filter => change with { Filter = ForeignSyntax.ToSqlOperators(OrEmpty(value)) },
        SubscriptionSetting.DeadKeys => change with { IsParking = ParseChoice(name, value, Skip, Park) },
        SubscriptionSetting.Ttl => change with { Policy = change.Policy with { TtlMs = ParseLimit(name, value) } },
        SubscriptionSetting.Discards => change with { Policy = change.Policy with { DeadLettersDiscards = ParseChoice(name, value, Drop, DeadLetter) } },
        SubscriptionSetting.Requeue => change with { Policy = change.Policy with { RequeuesByOffset = ParseChoice(name, value, ByTime, ByOffset) } },
        SubscriptionSetting.CrashIsolation => change with { Policy = change.Policy with { SkipsIsolation = ParseChoice(name, value, True, False) } },
        SubscriptionSetting.IdleTimeout => change with { Policy = change.Policy with { IdleMs = ParseLimit(name, value) } },
        SubscriptionSetting.AutoDelete => change with { Policy = change.Policy with { AutoDeletes = ParseChoice(name, value, False, True) } },
        _ => DepthLimitsText.With(change.Depth, name, value, expected => Refused(name, expected, value)) is { } depth
            ? change with { Depth = depth }
            : throw Refusal($"A subscription has the settings {string.Join(", ", SubscriptionSetting.All)}; found '{name}'."),
    };

    private static long ParseTime(string name, string value, string besides = "") =>
        SettingText.TryParseTime(value, out var milliseconds)
            ? milliseconds
            : throw Refused(name, $"{besides}a time, such as 500ms, 30s, 5m or 2h{DurationParser.NoteFor(value)}", value);

    private static long ParseLimit(string name, string value) =>
        value == None ? 0 : ParseTime(name, value, $"{None} or ") is > 0 and var limit ? limit : throw Refused(name, $"{None} or at least 1ms", value);

    private static string ParseRoutingKeys(string value) => ForeignSyntax.FindWildcard(value) is { } wildcard
        ? throw Refusal(
            $"'{wildcard}' is not a wildcard in {SubscriptionSetting.RoutingKeys}. Use * for one word, # for any number of words "
            + $"and commas between patterns, as in orders.#; found '{value}'.")
        : OrEmpty(value);

    private static int ParseCount(string name, string value) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? count
            : throw Refused(name, "a number of at least 0", value);

    private static bool ParseChoice(string name, string value, string first, string second) =>
        value == second || (value == first ? false : throw Refused(name, $"{first} or {second}", value));

    private static string OrNone(string text) => text.Length == 0 ? None : text;

    private static string OrEmpty(string value) => value == None ? string.Empty : value;

    private static string Format(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static BrokerException Refused(string name, string expected, string found) =>
        Refusal($"A subscription's setting {name} must be {expected}; found '{found}'.");

    private static BrokerException Refusal(string message) => new(ErrorCode.InvalidArgument, message);
}
