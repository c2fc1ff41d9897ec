using Google.Protobuf.WellKnownTypes;

namespace ClusterLog.PubSub.Wire;

/// <summary>Converts Protobuf's times, which can hold any numbers, to and from milliseconds.</summary>
internal static class Durations
{
    public const long Second = 1_000;
    public const long Minute = 60 * Second;
    public const long Day = 24 * 60 * Minute;

    private const long SecondsMax = 253_402_300_799;
    private const int NanosPerMs = 1_000_000;

    public static long ToMs(this Duration duration) => ToMs(duration.Seconds, duration.Nanos);

    /// <summary>Clamped to the years 1970 to 9999.</summary>
    public static long ToUnixMs(this Timestamp time) =>
        Math.Clamp(ToMs(time.Seconds, time.Nanos), 0, SecondsMax * Second);

    public static Duration ToDuration(long ms) => new()
    {
        Seconds = Math.Min(ms / Second, SecondsMax),
        Nanos = (int)(ms % Second) * NanosPerMs,
    };

    public static Timestamp ToTimestamp(long unixMs) =>
        Timestamp.FromDateTimeOffset(DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(unixMs, SecondsMax * Second)));

    /// <summary>The text of a setting.</summary>
    public static string ToSetting(long? ms) => ms is null ? "none" : FormattableString.Invariant($"{ms}ms");

    /// <summary>Returns the duration in whole milliseconds, if it is within the range.</summary>
    public static Duration Require(Duration duration, string field, long minMs, long maxMs, string range) =>
        duration.ToMs() is var ms && ms >= minMs && ms <= maxMs
            ? ToDuration(ms)
            : throw Statuses.Invalid($"The value for {field} is out of bounds. It must be {range}.");

    private static long ToMs(long seconds, int nanos) =>
        (Math.Clamp(seconds, -SecondsMax, SecondsMax) * Second) + (nanos / NanosPerMs);
}
