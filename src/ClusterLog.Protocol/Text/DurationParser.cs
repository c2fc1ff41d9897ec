using System.Globalization;

namespace ClusterLog.Protocol.Text;

/// <summary>
/// Parses durations: 250ms, "30 s", 1min, 1.5h, 1h30m, "7 days", 1w, and [d.]hh:mm[:ss[.f]]. Units are case-insensitive,
/// except that "M" is rejected because it can mean minutes or months.
/// </summary>
internal static class DurationParser
{
    /// <summary>The accepted forms, for error messages.</summary>
    public const string Expected = "a number with a unit, such as 500ms, 30s, 5m, 1h30m or 7d" + MonthNote;

    private const string MonthNote = " (M is ambiguous: write 1m for a minute or 30d for a month)";

    /// <summary>Parses a non-negative duration. Only zero may omit its unit.</summary>
    public static bool TryParse(string text, out TimeSpan duration)
    {
        var trimmed = text.AsSpan().Trim();
        long ticks = 0;
        var isDuration = trimmed is "0"
            || (trimmed.Contains(':') ? TryParseClock(trimmed, out ticks) : TryParseTerms(trimmed, out ticks));
        duration = isDuration ? new TimeSpan(ticks) : default;
        return isDuration;
    }

    /// <summary>Like <see cref="TryParse"/>, for options in which a bare number means milliseconds.</summary>
    public static bool TryParseMilliseconds(string text, out TimeSpan duration) =>
        TryParse(text.Any(char.IsLetter) || text.Contains(':', StringComparison.Ordinal) ? text : text + "ms", out duration);

    /// <summary>A note for the error message if the text is rejected because of "M"; otherwise empty.</summary>
    public static string NoteFor(string text) => !TryParse(text, out _) && TryParse(text.Replace('M', 'm'), out _) ? MonthNote : "";

    private static bool TryParseClock(ReadOnlySpan<char> text, out long ticks)
    {
        // TimeSpan reads "24:00:00" as 24 days, so the hours are parsed separately unless the text has a days field.
        var colon = text.IndexOf(':');
        long hours = 0;
        if (text.Count(':') <= 2 && long.TryParse(text[..colon], NumberStyles.None, CultureInfo.InvariantCulture, out hours))
        {
            text = string.Concat("0", text[colon..]);
        }

        var isClock = TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var rest)
            && rest >= TimeSpan.Zero
            && hours <= (long.MaxValue - rest.Ticks) / TimeSpan.TicksPerHour;
        ticks = isClock ? (hours * TimeSpan.TicksPerHour) + rest.Ticks : 0;
        return isClock;
    }

    private static bool TryParseTerms(ReadOnlySpan<char> text, out long ticks)
    {
        ticks = 0;
        var previousUnit = long.MaxValue;
        while (Quantity.TryRead(ref text, out var term))
        {
            // Units must descend: in "1m2d" the writer probably means a month.
            var unit = term.Unit == "M" ? 0 : TicksPer(term.Unit);
            if (unit >= previousUnit || !term.TryScale(unit, out var termTicks) || termTicks > long.MaxValue - ticks)
            {
                return false;
            }

            ticks += termTicks;
            previousUnit = unit;
            if (text.IsEmpty)
            {
                return true;
            }
        }

        return false;
    }

    private static long TicksPer(string unit) => unit.ToLowerInvariant() switch
    {
        "us" or "\u00b5s" or "\u03bcs" or "microsecond" or "microseconds" => TimeSpan.TicksPerMicrosecond,
        "ms" or "msec" or "millisecond" or "milliseconds" => TimeSpan.TicksPerMillisecond,
        "s" or "sec" or "secs" or "second" or "seconds" => TimeSpan.TicksPerSecond,
        "m" or "min" or "mins" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
        "h" or "hr" or "hrs" or "hour" or "hours" => TimeSpan.TicksPerHour,
        "d" or "day" or "days" => TimeSpan.TicksPerDay,
        "w" or "week" or "weeks" => 7 * TimeSpan.TicksPerDay,
        _ => 0,
    };
}
