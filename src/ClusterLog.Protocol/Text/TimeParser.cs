using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterLog.Protocol.Text;

/// <summary>
/// Parses points in time: ISO 8601 and its common variants, RFC 1123, and Unix time after "@". A time without a zone is
/// in UTC. Dates that start with a day or month number, and zone names other than UTC and GMT, are ambiguous and rejected.
/// </summary>
internal static partial class TimeParser
{
    /// <summary>The accepted forms, for error messages.</summary>
    public const string Expected =
        "a time such as 2026-01-31T12:00:00Z or @1769860800 (Unix seconds or milliseconds), or a time before now such as -5m";

    // As seconds this is the year 5138; as milliseconds, 1973.
    private const long UnixMillisecondsMin = 100_000_000_000;

    private static readonly string[] Formats =
    [
        "yyyy-MM-dd",
        .. from date in (string[])["yyyy-MM-dd'T'", "yyyy-MM-dd ", "yyyy/MM/dd "]
           from time in (string[])["H:mm", "H:mm:ss.FFFFFFF", "H:mm:ss,FFFFFFF"]
           from zone in (string[])["K", "zz"]
           select date + time + zone,
        "yyyy/MM/dd",
        "yyyyMMdd'T'HHmmssK",
        "ddd, d MMM yyyy HH:mm:ssK",
    ];

    /// <summary>Parses an absolute time, or one relative to <paramref name="now"/>: "now", "-5m", "5m ago".</summary>
    public static bool TryParse(string text, DateTimeOffset now, out DateTimeOffset time)
    {
        text = text.Trim();
        var duration = text.StartsWith('-') ? text[1..]
            : text.EndsWith(" ago", StringComparison.OrdinalIgnoreCase) ? text[..^4]
            : text.Equals("now", StringComparison.OrdinalIgnoreCase) ? "0"
            : null;
        if (duration is null)
        {
            return TryParseAbsolute(text, out time);
        }

        var isTime = DurationParser.TryParse(duration, out var ago) && ago < now - DateTimeOffset.MinValue;
        time = isTime ? now.ToUniversalTime() - ago : default;
        return isTime;
    }

    /// <summary>Parses an absolute time and converts it to UTC.</summary>
    public static bool TryParseAbsolute(string text, out DateTimeOffset time)
    {
        text = text.Trim().ToUpperInvariant();
        if (text.StartsWith('@'))
        {
            return TryParseUnix(text.AsSpan(1), out time);
        }

        const DateTimeStyles Styles = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        return DateTimeOffset.TryParseExact(Redundant().Replace(text, ""), Formats, CultureInfo.InvariantCulture, Styles, out time);
    }

    private static bool TryParseUnix(ReadOnlySpan<char> digits, out DateTimeOffset time)
    {
        var isTime = long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
        time = isTime ? DateTimeOffset.FromUnixTimeMilliseconds(number < UnixMillisecondsMin ? number * 1000 : number) : default;
        return isTime;
    }

    [GeneratedRegex(
        """
        (?<=[.,][0-9]{7})[0-9]+             # digits finer than 100 ns
        | (?<=[0-9])\s+(?=[-+Z])            # space before the zone
        | (?<=[0-9])\s*(UTC|GMT)$           # the default zone
        | (?<=[-+][0-9]{4})\s[A-Z]{3,5}$    # a zone name after its offset, as Go prints it
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Redundant();
}
