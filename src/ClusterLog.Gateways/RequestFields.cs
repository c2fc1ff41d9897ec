using System.Globalization;
using System.Text.Json;

namespace ClusterLog.Gateways;

/// <summary>
/// A JSON object in a request. Null counts as absent, and unknown fields are ignored. Booleans and integers may be
/// strings, which is how some tools send them.
/// </summary>
internal abstract class RequestFields(JsonElement element)
{
    public JsonElement Element => element;

    public JsonElement? Find(string name) =>
        element.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    public string? Text(string name) => Find(name, JsonValueKind.String, "a string")?.GetString();

    public bool? Flag(string name) => Parse<bool>(name, "true or false");

    protected T? Parse<T>(string name, string expected)
        where T : struct, IParsable<T>
    {
        if (Find(name) is not { } value)
        {
            return null;
        }

        return T.TryParse(value.ToString(), CultureInfo.InvariantCulture, out var parsed)
            ? parsed
            : throw InvalidField(name, expected);
    }

    protected IEnumerable<JsonElement> Items(string name) =>
        Find(name, JsonValueKind.Array, "an array")?.EnumerateArray().AsEnumerable() ?? [];

    protected JsonElement? Find(string name, JsonValueKind kind, string expected)
    {
        var found = Find(name);
        return found is null || found.Value.ValueKind == kind ? found : throw InvalidField(name, expected);
    }

    /// <summary>The front end's own error for a field of the wrong type.</summary>
    protected abstract Exception InvalidField(string name, string expected);
}
