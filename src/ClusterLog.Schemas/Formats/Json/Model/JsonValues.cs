using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace ClusterLog.Schemas.Formats.Json.Model;

/// <summary>Types and equality of values, as JSON Schema defines them.</summary>
internal static class JsonValues
{
    public static JsonTypes TypeOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => JsonTypes.Object,
        JsonValueKind.Array => JsonTypes.Array,
        JsonValueKind.String => JsonTypes.String,
        JsonValueKind.Number => IsInteger(value) ? JsonTypes.Integer : JsonTypes.Fraction,
        JsonValueKind.Null => JsonTypes.Null,
        _ => JsonTypes.Boolean,
    };

    /// <summary>The single types in a set.</summary>
    public static IEnumerable<JsonTypes> Split(JsonTypes types) =>
        Enumerable.Range(0, 7).Select(bit => (JsonTypes)(1 << bit) & types).Where(type => type != JsonTypes.None);

    /// <summary>The names of the types, such as "null or string".</summary>
    public static string Describe(JsonTypes types)
    {
        var named = types.HasFlag(JsonTypes.Fraction) ? types & ~JsonTypes.Integer : types;
        var names = Split(named).Select(type => type == JsonTypes.Fraction ? JsonTypes.Number : type);
        return string.Join(" or ", names).ToLowerInvariant();
    }

    /// <summary>A text that is the same for equal values, whatever their key order and spelling.</summary>
    public static string Key(JsonElement value) => Append(new StringBuilder(), value).ToString();

    private static bool IsInteger(JsonElement number) =>
        !JsonMarshal.GetRawUtf8Value(number).ContainsAny(".eE"u8) || JsonNumber.From(number).IsInteger;

    private static StringBuilder Append(StringBuilder key, JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                key.Append('{');
                foreach (var property in value.EnumerateObject().OrderBy(p => p.Name, StringComparer.Ordinal))
                {
                    Append(Append(key, property.Name), property.Value);
                }

                return key.Append('}');
            case JsonValueKind.Array:
                key.Append('[');
                foreach (var item in value.EnumerateArray())
                {
                    Append(key, item);
                }

                return key.Append(']');
            case JsonValueKind.String:
                return Append(key, value.GetString()!);
            case JsonValueKind.Number:
                return key.Append(JsonNumber.From(value).ToString()).Append(';');
            default:
                return key.Append(value.GetRawText());
        }
    }

    private static StringBuilder Append(StringBuilder key, string text) =>
        key.Append(text.Length).Append('"').Append(text);
}
