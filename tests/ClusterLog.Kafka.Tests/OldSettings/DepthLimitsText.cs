using System.Globalization;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal static class DepthLimitsText
{
    private const string None = "none";
    private const string Reject = "reject";
    private const string Hold = "hold";
    private const string DropOldest = "drop-oldest";

    public static IReadOnlyList<KeyValuePair<string, string>> Format(DepthLimits limits) =>
    [
        new(SubscriptionSetting.DepthRecords, OrNone(limits.Records, static records => records.ToString(CultureInfo.InvariantCulture))),
        new(SubscriptionSetting.DepthBytes, OrNone(limits.Bytes, SettingText.FormatBytes)),
        new(SubscriptionSetting.DepthAge, OrNone(limits.AgeMs, SettingText.FormatTime)),
        new(SubscriptionSetting.Overflow, limits.Overflow switch
        {
            Overflow.Hold => Hold,
            Overflow.DropOldest => DropOldest,
            _ => Reject,
        }),
    ];

    public static DepthLimitsChange? With(DepthLimitsChange? change, string name, string value, Func<string, Exception> refused)
    {
        change ??= new DepthLimitsChange();
        return name switch
        {
            SubscriptionSetting.DepthRecords => change with { Records = ParseRecords(value, refused) },
            SubscriptionSetting.DepthBytes => change with { Bytes = ParseBytes(value, refused) },
            SubscriptionSetting.DepthAge => change with { AgeMs = ParseAge(value, refused) },
            SubscriptionSetting.Overflow => change with { Overflow = ParseOverflow(value, refused) },
            _ => null,
        };
    }

    private static long ParseRecords(string value, Func<string, Exception> refused) =>
        value == None ? DepthLimits.Unlimited
        : long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var records) && records >= 1 ? records
        : throw refused("none or a number of at least 1");

    private static long ParseBytes(string value, Func<string, Exception> refused) =>
        value == None ? DepthLimits.Unlimited
        : SizeParser.TryParse(value, out var bytes) && bytes >= 1 ? bytes
        : throw refused("none or bytes, such as 1073741824, 10MB or 64MiB, at least 1");

    private static long ParseAge(string value, Func<string, Exception> refused) =>
        value == None ? DepthLimits.Unlimited
        : SettingText.TryParseTime(value, out var milliseconds) && milliseconds >= 1 ? milliseconds
        : throw refused("none or a time, such as 7d, 36h, 90m or 30s, at least 1 ms" + DurationParser.NoteFor(value));

    private static Overflow ParseOverflow(string value, Func<string, Exception> refused) => value switch
    {
        Reject => Overflow.Reject,
        Hold => Overflow.Hold,
        DropOldest => Overflow.DropOldest,
        _ => throw refused($"{Reject}, {Hold} or {DropOldest}"),
    };

    private static string OrNone(long value, Func<long, string> format) => value == DepthLimits.Unlimited ? None : format(value);
}
