using System.Text.Json.Nodes;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>
/// Has Apache.Avro parse one record, enum or union, with placeholders for the types inside it. The library rejects
/// repeated fields, symbols and branches, a union in a union, and an enum default that is not a symbol.
/// </summary>
internal static class AvroDeclarations
{
    public static void Check(AvroType type)
    {
        JsonNode outline = type.Kind switch
        {
            AvroKind.Union => new JsonArray([.. type.Branches.Select(Placeholder)]),
            AvroKind.Enum => Enumeration(type),
            _ => Named("record", type, "fields", new JsonArray([.. type.Fields.Select(Field)])),
        };

        try
        {
            global::Avro.Schema.Parse(outline.ToJsonString());
        }
        catch (Exception error) when (error is global::Avro.AvroException or ArgumentException)
        {
            // The library appends a position in the outline or a parameter's name, which mean nothing to the user.
            var reason = error.Message.Split([" at '", " (Parameter"], StringSplitOptions.None)[0].TrimEnd('.');
            throw new SchemaException($"The {type} is invalid: {AvroProblem.Printable(reason, 300)}.", error);
        }
    }

    private static JsonObject Enumeration(AvroType type)
    {
        var outline = Named("enum", type, "symbols", new JsonArray([.. type.Symbols.Select(name => (JsonNode)name)]));
        if (type.DefaultSymbol is not null)
        {
            outline["default"] = type.DefaultSymbol;
        }

        return outline;
    }

    private static JsonNode Field(AvroField field) => new JsonObject { ["name"] = field.Name, ["type"] = "null" };

    private static JsonNode Placeholder(AvroType type) => type.Kind switch
    {
        AvroKind.Union => new JsonArray(),
        AvroKind.Array => new JsonObject { ["type"] = "array", ["items"] = "null" },
        AvroKind.Map => new JsonObject { ["type"] = "map", ["values"] = "null" },
        _ => type.Name is null ? (JsonNode)type.Keyword : Named("fixed", type, "size", 1),
    };

    private static JsonObject Named(string keyword, AvroType type, string key, JsonNode value) =>
        new() { ["type"] = keyword, ["name"] = type.Label, [key] = value };
}
