using System.Globalization;

namespace ClusterLog.Protocol.Naming;

/// <summary>
/// The names under which deleted topics are kept: <c>orders._deleted-14</c> for its subscriptions, and
/// <c>orders._deleted-20270112T091403Z</c> for a mirror whose source was deleted.
/// </summary>
internal static class RetiredTopics
{
    /// <summary>Stands between the former name and a number or time.</summary>
    public const string Marker = "._deleted-";

    /// <summary>Only retired topics and queues have this setting. A user's name can have the marker too.</summary>
    public const string FormerNameSetting = "retired.from";

    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    public static bool IsName(string topic) => topic.Contains(Marker, StringComparison.Ordinal);

    /// <summary>Shortens the former name if the result would be too long.</summary>
    public static string NameOf(string former, string suffix) =>
        former[..Math.Min(former.Length, ProtocolLimits.TopicNameLengthMax - Marker.Length - suffix.Length)]
        + Marker + suffix;

    public static string NameOf(string former, DateTimeOffset time) =>
        NameOf(former, time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture));

    /// <summary>The part before the marker; null if there is none.</summary>
    public static string? FormerNameOf(string topic) =>
        topic.LastIndexOf(Marker, StringComparison.Ordinal) is > 0 and var at ? topic[..at] : null;

    /// <summary>Null unless the name ends with a time.</summary>
    public static DateTimeOffset? TimeOf(string topic) => FormerNameOf(topic) is { } former
        && DateTimeOffset.TryParseExact(
            topic.AsSpan(former.Length + Marker.Length),
            TimeFormat,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var time)
            ? time
            : null;
}
