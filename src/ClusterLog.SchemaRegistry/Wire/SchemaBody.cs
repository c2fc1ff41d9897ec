using ClusterLog.Protocol.Schemas;

namespace ClusterLog.SchemaRegistry.Wire;

/// <summary>The body of a registration, a lookup or a compatibility test.</summary>
/// <param name="Schema">Its content.</param>
/// <param name="Id">The id to import it with, or 0.</param>
/// <param name="Version">The version to create, or 0 for the next.</param>
internal sealed record SchemaBody(SchemaDefinition Schema, int Id, int Version)
{
    public const string NoRules = "the registry stores no rule sets, so clients would not run the rules.";

    /// <summary>The GUID to import it with, or empty.</summary>
    public Guid Guid { get; init; }

    public static SchemaBody Parse(ReadOnlyMemory<byte> body) => RequestJson.Read(body, static json =>
    {
        json.Refuse(RegistryError.InvalidRuleSet, NoRules, "ruleSet");
        json.Refuse(
            RegistryError.InvalidSchema,
            "write the tags in the schema's text.",
            "schemaTagsToAdd",
            "schemaTagsToRemove",
            "propagateSchemaTags");
        var format = json.Text("schemaType") is { Length: > 0 } type
            ? EnumText.Parse<SchemaFormat>(type, "schemaType", RegistryError.InvalidSchema)
            : SchemaFormat.Avro;
        var schema = new SchemaDefinition(format, json.Text("schema") ?? throw Missing("The body", "schema"))
        {
            References = [.. json.Objects("references").Select(ParseReference)],
            Metadata = json.RawObject("metadata"),
        };

        // Clients send -1 or 0 for "not set".
        return new SchemaBody(schema, Math.Max(0, json.Number("id") ?? 0), Math.Max(0, json.Number("version") ?? 0))
        {
            Guid = json.Text("guid") is not { Length: > 0 } text ? Guid.Empty
                : Guid.TryParse(text, out var guid) ? guid
                : throw new RegistryException(400, "'guid' must be a UUID."),
        };
    });

    private static SchemaReference ParseReference(RequestJson json) => new(
        json.Text("name") ?? throw Missing("A reference", "name"),
        SubjectName.Parse(json.Text("subject") ?? throw Missing("A reference", "subject")),
        json.Number("version") ?? throw Missing("A reference", "version"));

    private static RegistryException Missing(string what, string field) =>
        new(RegistryError.InvalidSchema, $"{what} has no '{field}'.");
}
