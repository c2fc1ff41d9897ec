using System.Text.Json.Nodes;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>
/// Has Apache.Avro parse one record, enum or union, with placeholders for the types inside it. The library rejects
/// repeated fields, symbols and branches, a union in a union, and an enum default that is not a symbol.
/// </summary>
internal sealed class AvroDeclarations
{
    private const int PlaceholderNameMax = 100;

    /// <summary>The outlines that were valid. A wide record repeats the same few unions.</summary>
    private readonly HashSet<string> _valid = [];

    public void Check(AvroType type)
    {
        JsonNode outline = type.Kind switch
        {
            AvroKind.Union => Union(type),
            AvroKind.Enum => Enumeration(type),
            _ => Named("record", type.Name!.Value.Simple, "fields", new JsonArray([.. type.Fields.Select(Field)])),
        };

        try
        {
            var text = outline.ToJsonString();
            if (!_valid.Contains(text))
            {
                global::Avro.Schema.Parse(text);
                _valid.Add(text);
            }
        }
        catch (Exception error) when (error is global::Avro.AvroException or ArgumentException)
        {
            // The library appends a position in the outline or a parameter's name, which mean nothing to the user.
            var reason = error.Message.Split([" at '", " (Parameter"], StringSplitOptions.None)[0].TrimEnd('.');
            throw new SchemaException($"The {type} is invalid: {AvroProblem.Printable(reason, 300)}.", error);
        }
    }

    /// <summary>A branch can be four characters of text, so the outline keeps two copies of it at most.</summary>
    private static JsonArray Union(AvroType type) => new(
    [
        .. type.Branches
            .GroupBy(branch => branch)
            .SelectMany((copies, index) => copies.Take(2).Select(branch => Placeholder(branch, index))),
    ]);

    private static JsonObject Enumeration(AvroType type)
    {
        var symbols = new JsonArray([.. type.Symbols.Select(symbol => (JsonNode)symbol)]);
        var outline = Named("enum", type.Name!.Value.Simple, "symbols", symbols);
        if (type.DefaultSymbol is not null)
        {
            outline["default"] = type.DefaultSymbol;
        }

        return outline;
    }

    private static JsonNode Field(AvroField field) => new JsonObject { ["name"] = field.Name, ["type"] = "null" };

    private static JsonNode Placeholder(AvroType type, int index) => type.Kind switch
    {
        AvroKind.Union => new JsonArray(),
        AvroKind.Array => new JsonObject { ["type"] = "array", ["items"] = "null" },
        AvroKind.Map => new JsonObject { ["type"] = "map", ["values"] = "null" },
        _ when type.Name is null => (JsonNode)type.Keyword,
        _ when type.Label.Length <= PlaceholderNameMax => Named("fixed", type.Label, "size", 1),
        _ => Named("fixed", $"branch-{index}.{type.Name.Value.Simple}", "size", 1),
    };

    private static JsonObject Named(string keyword, string name, string key, JsonNode value) =>
        new() { ["type"] = keyword, ["name"] = name, [key] = value };
}
