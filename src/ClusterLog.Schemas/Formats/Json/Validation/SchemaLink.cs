using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Validation;

/// <summary>An edge from a node to one of its subschemas.</summary>
internal sealed record SchemaLink(string Keyword, string? Name, SchemaNode Target)
{
    /// <summary>For a dependency, the property without which the subschema does not apply.</summary>
    public string? Trigger { get; init; }

    public bool SelectsItem { get; } = Keyword is "prefixItems" or "items" or "unevaluatedItems" or "contains";

    public bool SelectsProperty { get; } = Keyword is "properties" or "patternProperties" or "additionalProperties"
        or "unevaluatedProperties" or "propertyNames";

    /// <summary>Whether the subschema only tests a value, so that its failure never explains a refusal.</summary>
    public bool IsTest { get; } = Keyword is "if" or "not" or "contains";
}
