using System.Text.Json;
using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Parsing;

/// <summary>
/// Checks the keywords of one subschema and translates them from its draft. Annotations and unknown keywords may hold
/// anything.
/// </summary>
internal sealed class KeywordReader(SchemaGraphBuilder builder, SchemaLocation schema, DynamicScope scope)
{
    private readonly Draft _draft = schema.Resource.Draft;

    public void ReadInto(SchemaNode node)
    {
        if (schema.Kind is JsonValueKind.True or JsonValueKind.False)
        {
            node.Types = schema.Kind == JsonValueKind.True ? JsonTypes.All : JsonTypes.None;
            return;
        }

        if (schema.Kind != JsonValueKind.Object)
        {
            throw schema.Error("a schema must be an object or a boolean");
        }

        if (builder.IsInRootDocument(schema))
        {
            _ = Map(Keyword("definitions"));
            _ = Map(Keyword("$defs"));
        }

        SchemaLocation?[] references =
            [Keyword("$ref"), Keyword("$recursiveRef", Draft.V2019), Keyword("$dynamicRef", Draft.V2020)];
        node.AllOf = [.. references.OfType<SchemaLocation>().Select(reference => builder.Follow(reference, scope))];
        if (node.AllOf.Length > 0 && _draft <= Draft.V7)
        {
            // These drafts ignore the keywords next to $ref.
            return;
        }

        ReadTypeAndValues(node);
        ReadNumberAndString(node);
        ReadArray(node);
        ReadObject(node);
        ReadCombinations(node);
    }

    private static SchemaLocation Expect(SchemaLocation location, JsonValueKind kind) => location.Kind == kind
        ? location
        : throw location.Error($"expected a JSON {kind.ToString().ToLowerInvariant()}");

    private static string Text(SchemaLocation location) => Expect(location, JsonValueKind.String).Value.GetString()!;

    private static JsonNumber Number(SchemaLocation location) =>
        Expect(location, JsonValueKind.Number).Read(JsonNumber.From);

    private static string[] Names(SchemaLocation location) =>
        [.. Expect(location, JsonValueKind.Array).ReadChildren().Select(Text).Distinct()];

    private static SchemaLocation[] Members(SchemaLocation? keyword) =>
        keyword is null ? [] : Expect(keyword, JsonValueKind.Object).Children;

    private static JsonTypes Type(SchemaLocation location) => Text(location) switch
    {
        "null" => JsonTypes.Null,
        "boolean" => JsonTypes.Boolean,
        "integer" => JsonTypes.Integer,
        "number" => JsonTypes.Number,
        "string" => JsonTypes.String,
        "array" => JsonTypes.Array,
        "object" => JsonTypes.Object,
        var name => throw location.Error(
            $"{JsonText.Quote(name)} is not a type; use null, boolean, integer, number, string, array or object"),
    };

    private static int? Count(SchemaLocation? keyword)
    {
        if (keyword is null)
        {
            return null;
        }

        return Number(keyword) is { IsInteger: true, Mantissa.Sign: >= 0 }
            ? (int)Math.Min(keyword.Value.GetDouble(), int.MaxValue)
            : throw keyword.Error("expected a whole number that is not negative");
    }

    private void ReadTypeAndValues(SchemaNode node)
    {
        if (Keyword("type") is { } type)
        {
            node.Types = type.Kind == JsonValueKind.Array
                ? type.ReadChildren().Aggregate(JsonTypes.None, (types, name) => types | Type(name))
                : Type(type);
        }

        if (Keyword("enum") is { } values)
        {
            node.Values = [];
            foreach (var value in Expect(values, JsonValueKind.Array).ReadChildren())
            {
                node.Values.TryAdd(value.Read(JsonValues.Key), value.Value);
            }
        }

        // Draft 4 lacks const, but its users tag the branches of unions with it all the same.
        if (Keyword("const") is { } constant)
        {
            var key = constant.Read(JsonValues.Key);
            node.Values = node.Values?.ContainsKey(key) == false ? [] : new() { [key] = constant.Value };
        }
    }

    private void ReadNumberAndString(SchemaNode node)
    {
        node.Minimum = Bound(Keyword("minimum"), Keyword("exclusiveMinimum"), isMinimum: true);
        node.Maximum = Bound(Keyword("maximum"), Keyword("exclusiveMaximum"), isMinimum: false);
        if (Keyword("multipleOf") is { } multiple)
        {
            node.MultipleOf = Number(multiple) is { Mantissa.Sign: > 0 } divisor
                ? divisor
                : throw multiple.Error("expected a number greater than 0");
        }

        node.Length = Range("minLength", "maxLength");
        node.Pattern = Keyword("pattern") is { } pattern ? builder.Pattern(Text(pattern), pattern) : null;
    }

    /// <summary>Generators mix draft 4's boolean form with the later numeric one, so every draft takes both.</summary>
    private static NumberBound? Bound(SchemaLocation? limit, SchemaLocation? exclusive, bool isMinimum)
    {
        var isExclusive = exclusive?.Kind == JsonValueKind.True;
        var bound = limit is null ? null : new NumberBound(Number(limit), isMinimum, isExclusive);
        return exclusive is null or { Kind: JsonValueKind.True or JsonValueKind.False }
            ? bound
            : NumberBound.Tighter(bound, new(Number(exclusive), isMinimum, IsExclusive: true));
    }

    private void ReadArray(SchemaNode node)
    {
        node.ItemCount = Range("minItems", "maxItems");
        node.UniqueItems = Keyword("uniqueItems") switch
        {
            null or { Kind: JsonValueKind.False } => false,
            { Kind: JsonValueKind.True } => true,
            var other => throw other.Error("expected true or false"),
        };
        if (Keyword("items") is { Kind: JsonValueKind.Array } tuple)
        {
            node.PrefixItems = _draft < Draft.V2020
                ? [.. tuple.Children.Select(Node)]
                : throw tuple.Error("draft 2020-12 takes a list of schemas in prefixItems, not in items");
            node.Items = Subschema("additionalItems");
        }
        else
        {
            node.PrefixItems = List(Keyword("prefixItems", Draft.V2020));
            node.Items = Subschema("items");
        }

        node.UnevaluatedItems = Subschema("unevaluatedItems", Draft.V2019);
        node.Contains = Subschema("contains", Draft.V6);
        if (node.Contains is not null)
        {
            node.ContainsCount = new(
                Count(Keyword("minContains", Draft.V2019)) ?? 1,
                Count(Keyword("maxContains", Draft.V2019)) ?? int.MaxValue);
        }
    }

    private void ReadObject(SchemaNode node)
    {
        node.PropertyCount = Range("minProperties", "maxProperties");
        node.Required = Keyword("required") is { } required ? Names(required) : [];
        node.RequiredWithoutDefault =
            Array.FindAll(node.Required, name => Keyword("properties")?[name]?["default"] is null);
        node.Properties = Map(Keyword("properties")) ?? node.Properties;
        node.PatternProperties =
            [.. Members(Keyword("patternProperties")).Select(each => (builder.Pattern(each.Name, each), Node(each)))];
        node.AdditionalProperties = Subschema("additionalProperties");
        node.UnevaluatedProperties = Subschema("unevaluatedProperties", Draft.V2019);
        node.PropertyNames = Subschema("propertyNames", Draft.V6);

        var dependencies = Members(Keyword("dependencies"))
            .Concat(Members(Keyword("dependentRequired", Draft.V2019)))
            .Concat(Members(Keyword("dependentSchemas", Draft.V2019)))
            .ToLookup(each => each.Name, Dependency);
        if (dependencies.Count > 0)
        {
            node.Dependencies = dependencies.ToDictionary(all => all.Key, Combine);
        }
    }

    private static SchemaNode Combine(IEnumerable<SchemaNode> nodes)
    {
        SchemaNode[] all = [.. nodes];
        return all.Length == 1 ? all[0] : new() { AllOf = all };
    }

    private SchemaNode Dependency(SchemaLocation location) =>
        location.Kind == JsonValueKind.Array ? new() { Required = Names(location) } : Node(location);

    private void ReadCombinations(SchemaNode node)
    {
        node.AllOf = [.. node.AllOf, .. List(Keyword("allOf"))];
        node.AnyOf = List(Keyword("anyOf"));
        node.OneOf = List(Keyword("oneOf"));
        node.Not = Subschema("not");
        node.If = Subschema("if", Draft.V7);
        if (node.If is not null)
        {
            node.Then = Subschema("then");
            node.Else = Subschema("else");
        }
    }

    private SchemaLocation? Keyword(string name, Draft since = Draft.V4) => _draft >= since ? schema[name] : null;

    private SchemaNode Node(SchemaLocation location) => builder.NodeAt(location, scope);

    private SchemaNode? Subschema(string name, Draft since = Draft.V4) =>
        Keyword(name, since) is { } keyword ? Node(keyword) : null;

    private SchemaNode[] List(SchemaLocation? keyword) => keyword switch
    {
        null => [],
        { Kind: JsonValueKind.Array } when keyword.Children.Length > 0 => [.. keyword.Children.Select(Node)],
        _ => throw keyword.Error("expected an array of at least one schema"),
    };

    private Dictionary<string, SchemaNode>? Map(SchemaLocation? keyword) =>
        keyword is null ? null : Members(keyword).ToDictionary(member => member.Name, Node);

    private CountRange Range(string min, string max) =>
        new(Count(Keyword(min)) ?? 0, Count(Keyword(max)) ?? int.MaxValue);
}
