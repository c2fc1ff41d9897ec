using System.Globalization;
using System.Text.Json;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Records;

/// <summary>Reads fields of a JSON object. A missing or null field is null; a bad one throws <see cref="FormatException"/>.</summary>
internal static class JsonFields
{
    private const int QuotedCharsMax = 60;

    /// <summary>The field, whatever its type.</summary>
    public static JsonElement? Field(this JsonElement json, string name)
    {
        try
        {
            return json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var field)
                && field.ValueKind != JsonValueKind.Null ? field : null;
        }
        catch (InvalidOperationException error)
        {
            throw UnpairedSurrogate(error);
        }
    }

    /// <summary>A string, or a number as it is written.</summary>
    public static string? Text(this JsonElement json, string name)
    {
        try
        {
            return json.Field(name) switch
            {
                null => null,
                { ValueKind: JsonValueKind.String or JsonValueKind.Number } field => field.ToString(),
                _ => throw json.Invalid(name, "a string"),
            };
        }
        catch (InvalidOperationException error)
        {
            throw UnpairedSurrogate(error);
        }
    }

    /// <summary>A whole number: 5, 5.0, 5e0 or "5". A string such as "1.000" is ambiguous and rejected.</summary>
    public static long? Integer(this JsonElement json, string name, long max) => json.Field(name) switch
    {
        null => null,
        { ValueKind: JsonValueKind.Number } field
            when field.TryGetDecimal(out var number) && decimal.IsInteger(number) && number >= 0 && number <= max => (long)number,
        { ValueKind: JsonValueKind.String }
            when long.TryParse(json.Text(name), CultureInfo.InvariantCulture, out var number) && number >= 0 && number <= max => number,
        _ => throw json.Invalid(name, max >= int.MaxValue ? "a whole number, 0 or more" : $"a whole number from 0 to {max}"),
    };

    /// <summary>An absolute time as a string, or a Unix time as a number.</summary>
    public static DateTimeOffset? Time(this JsonElement json, string name) => json.Text(name) switch
    {
        null => null,

        // What this program writes takes the fast path.
        [.., 'Z'] when json.GetProperty(name).TryGetDateTimeOffset(out var time) => time,
        var text when TimeParser.TryParseAbsolute(
            json.GetProperty(name).ValueKind == JsonValueKind.Number ? "@" + text : text, out var time) => time,
        _ => throw json.Invalid(name, "a time such as \"2026-01-31T12:00:00Z\", or Unix seconds or milliseconds without quotes"),
    };

    /// <summary>The field's name.</summary>
    public static string NameOf(JsonProperty field)
    {
        try
        {
            return field.Name;
        }
        catch (InvalidOperationException error)
        {
            throw UnpairedSurrogate(error);
        }
    }

    /// <summary>The error for a field that is present but wrong.</summary>
    public static FormatException Invalid(this JsonElement json, string name, string expected) =>
        new($"the field '{name}' must be {expected}; found {Shorten(json.GetProperty(name).GetRawText())}");

    /// <summary>The error for a required field that is absent.</summary>
    public static FormatException Missing(string name) => new($"the field '{name}' is missing");

    /// <summary>Cuts input to a length that fits in a message.</summary>
    public static string Shorten(string text) => PrintableText.Shorten(text, QuotedCharsMax);

    private static FormatException UnpairedSurrogate(Exception error) =>
        new("a string has a \\u escape that is half of a surrogate pair", error);
}
