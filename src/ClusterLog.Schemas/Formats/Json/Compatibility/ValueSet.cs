using System.Text.Json;
using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Compatibility;

/// <summary>
/// The values that match all of some schemas, with their <c>allOf</c> flattened. Every answer holds for all these
/// values, but may be less strict than the schemas are.
/// </summary>
internal sealed class ValueSet
{
    private const int TagsMax = 8;
    private static readonly JsonElement[] NullAndBooleans =
        [.. JsonElement.Parse("[null,false,true]").EnumerateArray()];

    private readonly ValueSets _sets;
    private readonly HashSet<int> _members;
    private readonly HashSet<int> _excluded = [];
    private readonly Dictionary<JsonTypes, List<JsonElement>?> _values = [];
    private readonly Dictionary<(JsonTypes Type, int Depth), bool> _isEmpty = [];
    private Dictionary<string, string>? _tags;

    public ValueSet(ValueSets sets, SchemaNode[] nodes)
    {
        _sets = sets;
        _members = [.. nodes.Select(sets.ClassOf)];
        Nodes = nodes;
        Types = nodes.Aggregate(JsonTypes.All, (types, node) => types & node.PossibleTypes);
        Required = [.. nodes.SelectMany(node => node.Required)];
        foreach (var node in nodes)
        {
            var taken = Array.FindIndex(node.OneOf, Implies);
            var others = node.OneOf.Where((_, index) => taken >= 0 && index != taken);
            foreach (var excluded in others.Append(node.Not).OfType<SchemaNode>())
            {
                _excluded.Add(sets.ClassOf(excluded));
                Types &= ~UnrestrictedTypes(excluded.Resolved);
            }
        }
    }

    public SchemaNode[] Nodes { get; }

    public JsonTypes Types { get; }

    public HashSet<string> Required { get; }

    public CountRange Length => Intersect(node => node.Length);

    public CountRange ItemCount => Intersect(node => node.ItemCount.Intersect(new(0, ItemsAllowed(node))));

    public CountRange PropertyCount =>
        Intersect(node => node.PropertyCount).Intersect(new(Required.Count, AllowedNames?.Count() ?? int.MaxValue));

    /// <summary>The only names that properties can have, or null if the content model is not closed.</summary>
    public IEnumerable<string>? AllowedNames => Nodes
        .Where(node => node is { AdditionalProperties.PossibleTypes: JsonTypes.None, PatternProperties: [] })
        .MinBy(node => node.Properties.Count)?.Properties.Keys;

    /// <summary>Some of the required properties that have a single value, with that value's key.</summary>
    private Dictionary<string, string> Tags => _tags ??= Nodes.SelectMany(node => node.Properties)
        .Where(property => property.Value.Resolved.Values is { Count: 1 } && Required.Contains(property.Key))
        .DistinctBy(property => property.Key)
        .Take(TagsMax)
        .ToDictionary(property => property.Key, property => property.Value.Resolved.Values!.Keys.First());

    /// <summary>Whether the schema is one of those that all values match.</summary>
    public bool Implies(SchemaNode schema) => _members.Contains(_sets.ClassOf(schema));

    /// <summary>Whether the schema is one that no value matches, because of a <c>not</c> or <c>oneOf</c>.</summary>
    public bool Excludes(SchemaNode schema) => _excluded.Contains(_sets.ClassOf(schema));

    /// <summary>A quick test that two sets share no object. It separates the branches of most unions.</summary>
    public bool HasOtherTagThan(ValueSet other) => Tags.Any(tag =>
        other.Tags.TryGetValue(tag.Key, out var value) && value != tag.Value);

    public ValueSet And(params IEnumerable<SchemaNode?> schemas) => _sets.Of(schemas.Concat(Nodes));

    /// <summary>The unions of which no branch has been chosen yet.</summary>
    public List<SchemaNode[]> OpenUnions()
    {
        _sets.Budget.Spend(Nodes.Sum(node => 1 + ((node.AnyOf.Length + node.OneOf.Length) / 16)));
        return [.. Nodes.SelectMany(n => new[] { n.AnyOf, n.OneOf }).Where(u => u.Length > 0 && !u.Any(Implies))];
    }

    public ValueSet Property(string name) => _sets.Of(Nodes.SelectMany(node =>
        _sets.PropertySchemas(node, name).DefaultIfEmpty()));

    public ValueSet Item(int index) => _sets.Of(Nodes.Select(n => n.PrefixItems.ElementAtOrDefault(index) ?? n.Items));

    public NumberBound? Bound(JsonTypes type, bool isMinimum)
    {
        NumberBound? bound = null;
        foreach (var next in Nodes.Select(node => isMinimum ? node.Minimum : node.Maximum).OfType<NumberBound>())
        {
            // Arithmetic on long numbers is slow.
            _sets.Budget.Spend(1 + ((next.Value.Digits + Math.Min(Math.Abs(next.Value.Exponent), 400)) / 8));
            bound = NumberBound.Tighter(bound, next);
        }

        return type == JsonTypes.Integer ? bound?.ForIntegers() : bound;
    }

    /// <summary>All values of a type if they can be listed, or else null.</summary>
    public List<JsonElement>? Values(JsonTypes type)
    {
        if (!_values.TryGetValue(type, out var values))
        {
            IEnumerable<JsonElement>? candidates = type is JsonTypes.Null or JsonTypes.Boolean
                ? NullAndBooleans
                : Nodes.MinBy(node => node.Values?.Count ?? int.MaxValue)?.Values?.Values;
            _sets.Budget.Spend((candidates?.Count() ?? 0) / 8);
            _values[type] = values = candidates?
                .Where(value => JsonValues.TypeOf(value) == type && Nodes.All(node => _sets.Accepts(node, value)))
                .ToList();
        }

        return values;
    }

    /// <summary>True if there is certainly no value of a type.</summary>
    /// <param name="depth">How many levels of required properties and unions to look into.</param>
    public bool IsEmpty(JsonTypes type, int depth)
    {
        if (!Types.HasFlag(type))
        {
            return true;
        }

        if (!_isEmpty.TryGetValue((type, depth), out var isEmpty))
        {
            _isEmpty[(type, depth)] = isEmpty = _members.Overlaps(_excluded)
                || (Values(type) is { } values ? values.Count == 0 : HasNoRoom(type) || HasEmptyPart(type, depth));
        }

        return isEmpty;
    }

    /// <summary>Types of which a schema accepts all values. A branch that omits <c>type</c> has many.</summary>
    private static JsonTypes UnrestrictedTypes(SchemaNode node)
    {
        if (node is not { Values: null, AllOf: [], AnyOf: [], OneOf: [], Not: null, If: null })
        {
            return JsonTypes.None;
        }

        var numbers = node is { Minimum: null, Maximum: null, MultipleOf: null };
        var strings = node.Pattern is null && node.Length == CountRange.Any;
        var arrays = node is { PrefixItems: [], Items: null, UnevaluatedItems: null, Contains: null }
            && !node.UniqueItems && node.ItemCount == CountRange.Any;
        var objects = node is { Properties.Count: 0, PatternProperties: [], Required: [], Dependencies.Count: 0 }
            && node is { AdditionalProperties: null, UnevaluatedProperties: null, PropertyNames: null }
            && node.PropertyCount == CountRange.Any;
        return node.Types & (JsonTypes.Null | JsonTypes.Boolean | (numbers ? JsonTypes.Number : 0)
            | (strings ? JsonTypes.String : 0) | (arrays ? JsonTypes.Array : 0) | (objects ? JsonTypes.Object : 0));
    }

    private static int ItemsAllowed(SchemaNode node) =>
        node.Items?.PossibleTypes == JsonTypes.None ? node.PrefixItems.Length : int.MaxValue;

    private CountRange Intersect(Func<SchemaNode, CountRange> range) =>
        Nodes.Aggregate(CountRange.Any, (all, node) => all.Intersect(range(node)));

    private bool HasNoRoom(JsonTypes type) => type switch
    {
        JsonTypes.String => Length.IsEmpty,
        JsonTypes.Array => ItemCount.IsEmpty,
        JsonTypes.Object => PropertyCount.IsEmpty,
        JsonTypes.Fraction when Nodes.Any(node => node.MultipleOf?.IsInteger == true) => true,
        _ => Bound(type, isMinimum: true) is { } min && Bound(type, isMinimum: false) is { } max
            && !(min.Allows(max.Value) && max.Allows(min.Value)),
    };

    private bool HasEmptyPart(JsonTypes type, int depth)
    {
        if (depth == 0)
        {
            return false;
        }

        var properties = type == JsonTypes.Object ? Required.Select(Property) : [];
        return properties.Any(values => JsonValues.Split(values.Types).All(each => values.IsEmpty(each, depth - 1)))
            || OpenUnions().Any(union => union.All(branch => And(branch).IsEmpty(type, depth - 1)));
    }
}
