using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;

namespace ClusterLog.Schemas.Formats.Json.Parsing;

/// <summary>The standard meta-schemas, which JsonSchema.Net embeds.</summary>
internal static class StandardSchemas
{
    /// <summary>The draft that a <c>$schema</c> names, or null.</summary>
    public static Draft? FindDraft(string uri) => PathOf(uri) switch
    {
        "draft-04/schema" => Draft.V4,
        "draft-06/schema" => Draft.V6,
        "draft-07/schema" => Draft.V7,
        "draft/2019-09/schema" => Draft.V2019,
        "draft/2020-12/schema" => Draft.V2020,
        _ => null,
    };

    public static JsonElement? Find(string uri) => PathOf(uri) switch
    {
        null => null,
        "draft-04/schema" => DeriveDraft4(),
        var path => FindEmbedded(path)?.Root.Source,
    };

    /// <summary>Users write these URIs with either scheme, and with or without an empty fragment.</summary>
    private static string? PathOf(string uri) =>
        uri.TrimEnd('#').Split("://json-schema.org/") is ["http" or "https", var path] ? path : null;

    private static JsonSchema? FindEmbedded(string path) => path switch
    {
        "draft-06/schema" => MetaSchemas.Draft6,
        "draft-07/schema" => MetaSchemas.Draft7,
        "draft/2019-09/schema" => MetaSchemas.Draft201909,
        "draft/2019-09/meta/applicator" => MetaSchemas.Applicator201909,
        "draft/2019-09/meta/content" => MetaSchemas.Content201909,
        "draft/2019-09/meta/core" => MetaSchemas.Core201909,
        "draft/2019-09/meta/format" => MetaSchemas.Format201909,
        "draft/2019-09/meta/meta-data" => MetaSchemas.Metadata201909,
        "draft/2019-09/meta/validation" => MetaSchemas.Validation201909,
        "draft/2020-12/schema" => MetaSchemas.Draft202012,
        "draft/2020-12/meta/applicator" => MetaSchemas.Applicator202012,
        "draft/2020-12/meta/content" => MetaSchemas.Content202012,
        "draft/2020-12/meta/core" => MetaSchemas.Core202012,
        "draft/2020-12/meta/format-annotation" => MetaSchemas.FormatAnnotation202012,
        "draft/2020-12/meta/format-assertion" => MetaSchemas.FormatAssertion202012,
        "draft/2020-12/meta/meta-data" => MetaSchemas.Metadata202012,
        "draft/2020-12/meta/unevaluated" => MetaSchemas.Unevaluated202012,
        "draft/2020-12/meta/validation" => MetaSchemas.Validation202012,
        _ => null,
    };

    /// <summary>The library has no draft 4. This is draft 6 with draft 4's differences.</summary>
    private static JsonElement DeriveDraft4()
    {
        var schema = JsonNode.Parse(MetaSchemas.Draft6.Root.Source.GetRawText())!;
        schema["$id"] = "http://json-schema.org/draft-04/schema#";
        schema["type"] = "object";
        var definitions = schema["definitions"]!;
        definitions["positiveInteger"] = definitions["nonNegativeInteger"]!.DeepClone();
        definitions["positiveIntegerDefault0"] = definitions["nonNegativeInteger"]!.DeepClone();

        var keywords = schema["properties"]!.AsObject();
        foreach (var later in (string[])["$id", "const", "contains", "examples", "propertyNames"])
        {
            keywords.Remove(later);
        }

        const string BooleanOrSchema = """{"anyOf":[{"type":"boolean"},{"$ref":"#"}]}""";
        keywords["id"] = new JsonObject { ["type"] = "string" };
        keywords["exclusiveMinimum"] = new JsonObject { ["type"] = "boolean" };
        keywords["exclusiveMaximum"] = new JsonObject { ["type"] = "boolean" };
        keywords["additionalItems"] = JsonNode.Parse(BooleanOrSchema);
        keywords["additionalProperties"] = JsonNode.Parse(BooleanOrSchema);
        return JsonElement.Parse(schema.ToJsonString());
    }
}
