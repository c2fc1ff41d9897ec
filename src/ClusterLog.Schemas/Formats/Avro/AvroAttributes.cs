using System.Text.Json;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>The attributes of a type or field. If a key is repeated, the last value counts.</summary>
internal sealed class AvroAttributes
{
    private readonly OrderedDictionary<string, JsonElement> _values = [];

    public AvroAttributes(JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            throw new SchemaException($"Expected a type or field, but found {AvroProblem.Quote(json.GetRawText())}.");
        }

        foreach (var property in json.EnumerateObject())
        {
            _values[property.Name] = property.Value;
        }
    }

    public JsonElement? Find(string key) => _values.TryGetValue(key, out var value) ? value : null;

    public JsonElement Require(string key) => Find(key) ?? throw new SchemaException($"\"{key}\" is missing.");

    /// <summary>Like Java, it treats a value that is not a string as absent.</summary>
    public string? FindString(string key) =>
        Find(key) is { ValueKind: JsonValueKind.String } value ? value.GetString() : null;

    public int? FindInt(string key) =>
        Find(key) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt32(out var number) ? number : null;

    public string RequireString(string key) =>
        FindString(key) ?? throw new SchemaException($"\"{key}\" is missing or is not a string.");

    public JsonElement.ArrayEnumerator RequireArray(string key) =>
        Find(key) is { ValueKind: JsonValueKind.Array } value
            ? value.EnumerateArray()
            : throw new SchemaException($"\"{key}\" is missing or is not an array.");

    public IEnumerable<string> RequireStrings(string key) =>
        RequireArray(key).Select(item => item.ValueKind == JsonValueKind.String
            ? item.GetString()!
            : throw new SchemaException($"\"{key}\" must contain only strings."));

    public IEnumerable<string> Aliases() => Find("aliases") is null ? [] : RequireStrings("aliases").Distinct();

    /// <summary>Adds the attributes of another object that this one lacks.</summary>
    public void Merge(AvroAttributes other)
    {
        foreach (var (key, value) in other._values)
        {
            _values.TryAdd(key, value);
        }
    }

    /// <summary>The other attributes. A logical type's come first, because libraries order them differently.</summary>
    public KeyValuePair<string, JsonElement>[] Except(string[] reserved) =>
    [
        .. _values
            .Where(property => !reserved.Contains(property.Key))
            .OrderBy(property => property.Key switch { "logicalType" => 0, "precision" => 1, "scale" => 2, _ => 3 }),
    ];
}
