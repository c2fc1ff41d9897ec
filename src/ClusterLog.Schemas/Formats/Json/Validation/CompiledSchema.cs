using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Schemas.Formats.Json.Model;
using Json.Schema;

namespace ClusterLog.Schemas.Formats.Json.Validation;

/// <summary>
/// One node as a JsonSchema.Net schema. Each subschema is replaced by <c>{"$link": index}</c>, so the library never
/// sees a user's URI or pattern, and every step passes through <see cref="PayloadEvaluation"/>.
/// </summary>
internal sealed class CompiledSchema
{
    private CompiledSchema(SchemaNode node)
    {
        Node = node;

        // Tags come first, so that the wrong branches of a union fail before they descend.
        Links =
        [
            .. node.Subschemas()
                .Select(each => new SchemaLink(each.Keyword, each.Name, each.Schema.Resolved))
                .Select(link => link.Keyword == "dependentSchemas" ? AsConditional(link) : link)
                .OrderBy(link => link is { Keyword: "properties", Target.Values: not null } ? 0 : 1),
        ];
        FirstPatternLink = Array.FindIndex(Links, link => link.Keyword == "patternProperties");
        NameLookups = node.Properties.Keys.Concat(node.Required).Concat(node.Dependencies.Keys)
            .Sum(name => 1 + (name.Length / 64));

        var keywords = Translate();
        Schema = keywords.Count > 1 ? GuardedDialect.Build(JsonElement.Parse(keywords.ToJsonString())).Root : null;
    }

    public SchemaNode Node { get; }

    public SchemaLink[] Links { get; }

    /// <summary>The links of <see cref="SchemaNode.PatternProperties"/> follow each other from this index.</summary>
    public int FirstPatternLink { get; }

    /// <summary>How often the library searches an object for a name.</summary>
    public int NameLookups { get; }

    /// <summary>Null if <see cref="ValueRules"/> covers the whole node.</summary>
    public JsonSchemaNode? Schema { get; }

    /// <summary>Threads that race here compile equal results, and either may be kept.</summary>
    public static CompiledSchema Of(SchemaNode node) => (CompiledSchema)(node.Compiled ??= new CompiledSchema(node));

    /// <summary>Whether a name has characters that the library escapes, and then fails to recognize.</summary>
    public static bool IsEscaped(string name) => name.AsSpan().ContainsAny('/', '~');

    /// <summary>The library's <c>dependentSchemas</c> skips escaped names.</summary>
    private static SchemaLink AsConditional(SchemaLink link) => new("allOf", null, link.Target) { Trigger = link.Name };

    private static void AddRange(JsonObject keywords, string suffix, CountRange range)
    {
        if (range != CountRange.Any)
        {
            keywords[$"min{suffix}"] = range.Min;
            keywords[$"max{suffix}"] = range.Max;
        }
    }

    private JsonObject Translate()
    {
        var keywords = new JsonObject { [GuardedDialect.Begin] = 0 };
        foreach (var (index, link) in Links.Index())
        {
            var stub = new JsonObject { [GuardedDialect.Link] = index };
            switch (link.Keyword)
            {
                case "patternProperties":
                    keywords[GuardedDialect.Patterns] = 0;
                    break;
                case "properties":
                    (keywords[link.Keyword] ??= new JsonObject())[link.Name!] = stub;
                    break;
                case "prefixItems" or "allOf" or "anyOf" or "oneOf":
                    (keywords[link.Keyword] ??= new JsonArray()).AsArray().Add((JsonNode)stub);
                    break;
                default:
                    keywords[link.Keyword] = stub;
                    break;
            }
        }

        if (Node.Properties.Keys.Any(IsEscaped))
        {
            keywords[GuardedDialect.Patterns] = 0;
        }

        if (Node.Required.Length > 0)
        {
            keywords["required"] = new JsonArray([.. Node.Required.Select(name => JsonValue.Create(name))]);
        }

        AddRange(keywords, "Items", Node.ItemCount);
        AddRange(keywords, "Properties", Node.PropertyCount);
        if (Node.Contains is not null)
        {
            keywords["minContains"] = Node.ContainsCount.Min;
            keywords["maxContains"] = Node.ContainsCount.Max;
        }

        return keywords;
    }
}
