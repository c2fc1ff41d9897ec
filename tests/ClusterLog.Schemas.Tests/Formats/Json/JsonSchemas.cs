using System.Text;
using ClusterLog.Schemas.Formats.Json;

namespace ClusterLog.Schemas.Tests.Formats.Json;

/// <summary>Takes JSON with single quotes, which keeps the tables readable.</summary>
internal static class JsonSchemas
{
    public const string Draft4 = "'$schema':'http://json-schema.org/draft-04/schema#'";
    public const string Draft6 = "'$schema':'http://json-schema.org/draft-06/schema#'";
    public const string Draft2019 = "'$schema':'https://json-schema.org/draft/2019-09/schema'";
    public const string Draft2020 = "'$schema':'https://json-schema.org/draft/2020-12/schema'";

    public static JsonSchemaDocument Parse(string schema, params (string Name, string Text)[] references) =>
        JsonSchemaDocument.Parse(
            Quoted(schema), [.. references.Select(each => new ReferencedSchema(each.Name, Quoted(each.Text)))]);

    public static string? Check(this JsonSchemaDocument schema, string payload) =>
        schema.Validate(Encoding.UTF8.GetBytes(Quoted(payload)));

    public static string Refusal(string schema) => Assert.Throws<SchemaException>(() => Parse(schema)).Message;

    public static string Quoted(string json) => json.Replace('\'', '"');

    /// <summary>A schema of definitions d0, d1 and so on. Each is the template, with NEXT as a link.</summary>
    public static string Chain(int length, string template, string last)
    {
        var definitions = Enumerable.Range(0, length).Select(index =>
            $"'d{index}':{template.Replace("NEXT", $"{{'$ref':'#/$defs/d{index + 1}'}}", StringComparison.Ordinal)},");
        return $"{{'$ref':'#/$defs/d0','$defs':{{{string.Concat(definitions)}'d{length}':{last}}}}}";
    }
}
