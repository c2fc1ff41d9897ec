using System.Globalization;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>A date, time or timestamp, which ISO 8601 text represents exactly.</summary>
/// <param name="Pattern">The format of the text without fraction and zone.</param>
/// <param name="Digits">The digits of the fraction of a second.</param>
internal sealed record AvroTime(string Name, AvroKind Kind, string Pattern, int Digits, bool IsUtc = false)
    : AvroLogicalType
{
    private const string Date = "yyyy-MM-dd";
    private const string Time = "HH:mm:ss";
    private const string Timestamp = "yyyy-MM-dd'T'HH:mm:ss";
    private const long SecondsPerDay = 86_400;

    private static readonly long SecondsMin = DateTimeOffset.MinValue.ToUnixTimeSeconds();
    private static readonly long SecondsMax = DateTimeOffset.MaxValue.ToUnixTimeSeconds();

    private static readonly AvroTime[] All =
    [
        new("date", AvroKind.Int, Date, 0),
        new("time-millis", AvroKind.Int, Time, 3),
        new("time-micros", AvroKind.Long, Time, 6),
        new("timestamp-millis", AvroKind.Long, Timestamp, 3, IsUtc: true),
        new("timestamp-micros", AvroKind.Long, Timestamp, 6, IsUtc: true),
        new("timestamp-nanos", AvroKind.Long, Timestamp, 9, IsUtc: true),
        new("local-timestamp-millis", AvroKind.Long, Timestamp, 3),
        new("local-timestamp-micros", AvroKind.Long, Timestamp, 6),
        new("local-timestamp-nanos", AvroKind.Long, Timestamp, 9),
    ];

    private long UnitsPerSecond => (long)Math.Pow(10, Digits);

    public static AvroTime? Find(AvroKind kind, string name) =>
        Array.Find(All, time => time.Kind == kind && time.Name == name);

    /// <summary>Returns null for a value outside the years 1 to 9999, or a time outside the day.</summary>
    public string? Format(long value)
    {
        var (seconds, fraction) = Pattern == Date ? (value * SecondsPerDay, 0) : Math.DivRem(value, UnitsPerSecond);
        if (fraction < 0)
        {
            (seconds, fraction) = (seconds - 1, fraction + UnitsPerSecond);
        }

        if (Pattern == Time ? seconds is < 0 or >= SecondsPerDay : seconds < SecondsMin || seconds > SecondsMax)
        {
            return null;
        }

        var text = DateTimeOffset.FromUnixTimeSeconds(seconds).ToString(Pattern, CultureInfo.InvariantCulture);
        var digits = fraction.ToString(CultureInfo.InvariantCulture).PadLeft(Digits, '0');
        return Pattern == Date ? text : $"{text}.{digits}{(IsUtc ? "Z" : "")}";
    }

    /// <summary>Returns null for text that is malformed, out of range or more precise than the type.</summary>
    public long? Parse(string text)
    {
        // DateTimeOffset has no nanoseconds, so the fraction is parsed separately.
        var fraction = "";
        if (text.IndexOf('.') is >= 0 and var dot && dot == text.IndexOf(':') + ":mm:ss".Length)
        {
            fraction = string.Concat(text.Skip(dot + 1).TakeWhile(char.IsAsciiDigit));
            text = text.Remove(dot, fraction.Length + 1);
        }

        fraction = fraction.TrimEnd('0');
        var isParsed = DateTimeOffset.TryParseExact(
            Pattern == Time ? $"1970-01-01T{text}" : text,
            Pattern == Date ? Date : Timestamp + (IsUtc ? "K" : ""),
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var time);
        if (!isParsed || fraction.Length > Digits)
        {
            return null;
        }

        if (Pattern == Date)
        {
            return time.ToUnixTimeSeconds() / SecondsPerDay;
        }

        var units = long.Parse(fraction.PadRight(Digits, '0'), CultureInfo.InvariantCulture);
        var value = ((Int128)time.ToUnixTimeSeconds() * UnitsPerSecond) + units;
        return value >= long.MinValue && value <= long.MaxValue ? (long)value : null;
    }

    public override string ToString() => Name;
}
