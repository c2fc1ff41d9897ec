using System.Collections.ObjectModel;
using System.Text.Json;

namespace ClusterLog.Schemas.Formats.Json.Model;

/// <summary>
/// One subschema in the terms of draft 2020-12, without annotations. References are members of <see cref="AllOf"/>, so
/// nodes form a graph. Every cycle in it passes through a property or an item. Only parsing changes a node.
/// </summary>
internal sealed class SchemaNode
{
    public SchemaNode() => Resolved = this;

    /// <summary>This node, or the final target if it is nothing but a reference.</summary>
    public SchemaNode Resolved { get; set; }

    /// <summary>The <c>type</c> keyword. The schema <c>false</c> has no types.</summary>
    public JsonTypes Types { get; set; } = JsonTypes.All;

    /// <summary>The types that remain after <c>enum</c>, <c>allOf</c>, <c>anyOf</c> and <c>oneOf</c>.</summary>
    public JsonTypes PossibleTypes { get; set; } = JsonTypes.All;

    /// <summary>The values of <c>enum</c> and <c>const</c>, by <see cref="JsonValues.Key"/>.</summary>
    public Dictionary<string, JsonElement>? Values { get; set; }

    public NumberBound? Minimum { get; set; }

    public NumberBound? Maximum { get; set; }

    public JsonNumber? MultipleOf { get; set; }

    public CountRange Length { get; set; } = CountRange.Any;

    public SchemaPattern? Pattern { get; set; }

    public CountRange ItemCount { get; set; } = CountRange.Any;

    public bool UniqueItems { get; set; }

    public SchemaNode[] PrefixItems { get; set; } = [];

    /// <summary>Applies to the items after <see cref="PrefixItems"/>.</summary>
    public SchemaNode? Items { get; set; }

    public SchemaNode? UnevaluatedItems { get; set; }

    public SchemaNode? Contains { get; set; }

    public CountRange ContainsCount { get; set; } = CountRange.Any;

    public CountRange PropertyCount { get; set; } = CountRange.Any;

    public string[] Required { get; set; } = [];

    /// <summary>The required properties that a reader cannot fill in with a <c>default</c>.</summary>
    public string[] RequiredWithoutDefault { get => field ?? Required; set; }

    public IReadOnlyDictionary<string, SchemaNode> Properties { get; set; } =
        ReadOnlyDictionary<string, SchemaNode>.Empty;

    public (SchemaPattern Pattern, SchemaNode Schema)[] PatternProperties { get; set; } = [];

    public SchemaNode? AdditionalProperties { get; set; }

    public SchemaNode? UnevaluatedProperties { get; set; }

    public SchemaNode? PropertyNames { get; set; }

    /// <summary>What applies to an object that has a property. A list of names is a <c>required</c>.</summary>
    public IReadOnlyDictionary<string, SchemaNode> Dependencies { get; set; } =
        ReadOnlyDictionary<string, SchemaNode>.Empty;

    public SchemaNode[] AllOf { get; set; } = [];

    public SchemaNode[] AnyOf { get; set; } = [];

    public SchemaNode[] OneOf { get; set; } = [];

    public SchemaNode? Not { get; set; }

    public SchemaNode? If { get; set; }

    public SchemaNode? Then { get; set; }

    public SchemaNode? Else { get; set; }

    /// <summary>The validator's form of this node, which it builds on first use.</summary>
    public object? Compiled { get; set; }

    /// <summary>Whether a keyword without subschemas restricts values.</summary>
    public bool HasAssertions =>
        Types != JsonTypes.All || Values is not null || Minimum is not null || Maximum is not null
        || MultipleOf is not null || Length != CountRange.Any || Pattern is not null || ItemCount != CountRange.Any
        || UniqueItems || PropertyCount != CountRange.Any || Required.Length > 0;

    /// <summary>The subschemas that apply to the same value as this node.</summary>
    public IEnumerable<SchemaNode> InPlaceSubschemas() =>
        AllOf.Concat(AnyOf).Concat(OneOf).Concat(Dependencies.Values)
            .Concat(new[] { Not, If, Then, Else }.OfType<SchemaNode>());

    /// <summary>All subschemas. The name is the property or pattern, for keywords that have them.</summary>
    public IEnumerable<(string Keyword, string? Name, SchemaNode Schema)> Subschemas()
    {
        (string Keyword, SchemaNode? Schema)[] singles =
        [
            ("items", Items), ("unevaluatedItems", UnevaluatedItems), ("contains", Contains),
            ("additionalProperties", AdditionalProperties), ("unevaluatedProperties", UnevaluatedProperties),
            ("propertyNames", PropertyNames), ("not", Not), ("if", If), ("then", Then), ("else", Else),
        ];
        (string Keyword, SchemaNode[] Schemas)[] lists =
            [("prefixItems", PrefixItems), ("allOf", AllOf), ("anyOf", AnyOf), ("oneOf", OneOf)];
        return
        [
            .. Properties.Select(pair => ("properties", (string?)pair.Key, pair.Value)),
            .. PatternProperties.Select(pair => ("patternProperties", (string?)pair.Pattern.Source, pair.Schema)),
            .. Dependencies.Select(pair => ("dependentSchemas", (string?)pair.Key, pair.Value)),
            .. lists.SelectMany(list => list.Schemas.Select(schema => (list.Keyword, (string?)null, schema))),
            .. singles.Where(one => one.Schema is not null).Select(one => (one.Keyword, (string?)null, one.Schema!)),
        ];
    }
}
