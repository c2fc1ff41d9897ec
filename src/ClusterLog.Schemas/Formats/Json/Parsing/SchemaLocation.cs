using System.Globalization;
using System.Text.Json;
using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Parsing;

/// <summary>A value in a schema's text. There is one instance per value, so instances can be compared.</summary>
/// <param name="name">The key or index in the parent. For a document, the name of its reference.</param>
internal sealed class SchemaLocation(JsonElement value, SchemaLocation? parent, string name)
{
    /// <summary>The most children that are searched one by one. An index for each would double the memory.</summary>
    private const int UnindexedMax = 16;

    private SchemaLocation[]? _children;
    private Dictionary<string, SchemaLocation>? _index;
    private SchemaResource? _resource;

    public JsonElement Value => value;

    public JsonValueKind Kind => value.ValueKind;

    public string Name => name;

    public SchemaResource Resource
    {
        get => _resource ?? parent!.Resource;
        set => _resource = value;
    }

    /// <summary>The properties of an object or the items of an array, in the order of the text.</summary>
    public SchemaLocation[] Children => _children ??= ReadChildren();

    private string Pointer => parent is null ? $"{name}#" : $"{parent.Pointer}/{JsonText.Shorten(name, 40)}";

    public SchemaLocation? this[string key]
    {
        get
        {
            if (Children.Length <= UnindexedMax)
            {
                return Array.Find(Children, child => child.Name == key);
            }

            _index ??= Children.ToDictionary(child => child.Name);
            return _index.GetValueOrDefault(key);
        }
    }

    /// <summary>A keyword's value if it is a string.</summary>
    public string? Text(string key) =>
        Kind == JsonValueKind.Object && this[key] is { Kind: JsonValueKind.String } child
            ? child.Value.GetString()
            : null;

    public SchemaException Error(string reason) => new($"Invalid schema at {JsonText.Quote(Pointer)}: {reason}.");

    /// <summary>Converts the value, and adds this location to the message if that fails.</summary>
    public T Read<T>(Func<JsonElement, T> convert)
    {
        try
        {
            return convert(value);
        }
        catch (SchemaException exception)
        {
            throw Error(exception.Message);
        }
    }

    /// <summary>Like <see cref="Children"/>, but does not keep them. For values that are not subschemas.</summary>
    public SchemaLocation[] ReadChildren()
    {
        var children = Kind switch
        {
            JsonValueKind.Object => value.EnumerateObject().Select(p => new SchemaLocation(p.Value, this, p.Name)),
            JsonValueKind.Array => value.EnumerateArray()
                .Select((item, index) => new SchemaLocation(item, this, index.ToString(CultureInfo.InvariantCulture))),
            _ => [],
        };
        var all = children.Take(JsonSchemaLimits.SubschemasMax + 1).ToArray();
        return all.Length <= JsonSchemaLimits.SubschemasMax
            ? all
            : throw Error($"there are more than {JsonSchemaLimits.SubschemasMax} members");
    }
}
