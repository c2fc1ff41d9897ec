using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Recognizes well-known types, and converts those that JSON writes as strings.</summary>
internal static partial class WellKnownTypes
{
    private const string Package = "google.protobuf.";
    private const long TimestampSecondsMin = -62_135_596_800;
    private const long TimestampSecondsMax = 253_402_300_799;
    private const long DurationSecondsMax = 315_576_000_000;
    private const int NanosMax = 999_999_999;
    private const string DateFormat = "yyyy-MM-dd'T'HH:mm:ss";

    /// <summary>Also compares the fields, because a schema may declare anything under these names.</summary>
    public static WellKnown Classify(MessageType type)
    {
        if (!type.FullName.StartsWith(Package, StringComparison.Ordinal))
        {
            return WellKnown.None;
        }

        var fields = type.Fields
            .OrderBy(field => field.Number)
            .Select(field => $"{field.Number}:{Scalars.Keyword(field.Type)}{(field.IsRepeated ? "*" : "")}");
        return (type.FullName[Package.Length..], string.Join(' ', fields)) switch
        {
            ("Any", "1:string 2:bytes") => WellKnown.Any,
            ("Timestamp", "1:int64 2:int32") => WellKnown.Timestamp,
            ("Duration", "1:int64 2:int32") => WellKnown.Duration,
            ("FieldMask", "1:string*") => WellKnown.FieldMask,
            ("Value", "1:enum 2:double 3:string 4:bool 5:message 6:message") => WellKnown.Value,
            ("Struct" or "ListValue", "1:message*") => WellKnown.Wrapper,
            ("DoubleValue", "1:double") or ("FloatValue", "1:float") or ("BoolValue", "1:bool") => WellKnown.Wrapper,
            ("Int64Value", "1:int64") or ("UInt64Value", "1:uint64") => WellKnown.Wrapper,
            ("Int32Value", "1:int32") or ("UInt32Value", "1:uint32") => WellKnown.Wrapper,
            ("StringValue", "1:string") or ("BytesValue", "1:bytes") => WellKnown.Wrapper,
            _ => WellKnown.None,
        };
    }

    /// <summary>Returns null if the value is out of range.</summary>
    public static string? FormatTimestamp(long seconds, int nanos)
    {
        if (seconds is < TimestampSecondsMin or > TimestampSecondsMax || nanos is < 0 or > NanosMax)
        {
            return null;
        }

        var time = DateTimeOffset.FromUnixTimeSeconds(seconds).ToString(DateFormat, CultureInfo.InvariantCulture);
        return $"{time}{FormatNanos(nanos)}Z";
    }

    /// <summary>Returns null if the value is out of range.</summary>
    public static string? FormatDuration(long seconds, int nanos)
    {
        var isInRange = seconds is >= -DurationSecondsMax and <= DurationSecondsMax
            && nanos is >= -NanosMax and <= NanosMax;
        if (!isInRange || Math.Sign(seconds) * Math.Sign(nanos) < 0)
        {
            return null;
        }

        return $"{(seconds < 0 || nanos < 0 ? "-" : "")}{Math.Abs(seconds)}{FormatNanos(Math.Abs(nanos))}s";
    }

    /// <summary>Returns null if a path would not survive the conversion to camel case.</summary>
    public static string? FormatFieldMask(IReadOnlyList<string> paths)
    {
        var text = string.Join(',', paths.Select(Names.ToJsonName));
        return ParseFieldMask(text).SequenceEqual(paths) ? text : null;
    }

    public static (long Seconds, int Nanos)? ParseTimestamp(string text)
    {
        var parts = TimestampPattern().Match(text.ToUpperInvariant()).Groups;
        var whole = parts[1].Value + parts[3].Value.Replace("Z", "+00:00", StringComparison.Ordinal);
        return DateTimeOffset.TryParseExact(whole, DateFormat + "zzz", CultureInfo.InvariantCulture, 0, out var time)
            ? (time.ToUnixTimeSeconds(), ParseNanos(parts[2].Value))
            : null;
    }

    public static (long Seconds, int Nanos)? ParseDuration(string text)
    {
        var parts = DurationPattern().Match(text).Groups;
        var sign = text.StartsWith('-') ? -1 : 1;
        return long.TryParse(parts[1].Value, out var seconds) && seconds <= DurationSecondsMax
            ? (sign * seconds, sign * ParseNanos(parts[2].Value))
            : null;
    }

    public static IEnumerable<string> ParseFieldMask(string text) => text
        .Split(',', StringSplitOptions.RemoveEmptyEntries)
        .Select(path => CapitalPattern().Replace(path, capital => "_" + capital.Value.ToLowerInvariant()));

    private static string FormatNanos(int nanos) => nanos switch
    {
        0 => "",
        _ when nanos % 1_000_000 == 0 => $".{nanos / 1_000_000:D3}",
        _ when nanos % 1_000 == 0 => $".{nanos / 1_000:D6}",
        _ => $".{nanos:D9}",
    };

    private static int ParseNanos(string digits) => int.Parse(digits.PadRight(9, '0'), CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\A([0-9-]{10}T[0-9:]{8})(?:\.([0-9]{1,9}))?(Z|[+-][0-9]{2}:[0-9]{2})\z")]
    private static partial Regex TimestampPattern();

    [GeneratedRegex(@"\A-?([0-9]{1,12})(?:\.([0-9]{1,9}))?s\z")]
    private static partial Regex DurationPattern();

    [GeneratedRegex("[A-Z]")]
    private static partial Regex CapitalPattern();
}
