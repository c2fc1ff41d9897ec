using System.Runtime.InteropServices;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Parsing;

/// <summary>Builds the graph of a schema. It works from a queue, so references cannot overflow the stack.</summary>
internal sealed class SchemaGraphBuilder
{
    private readonly ReferenceResolver _resolver;
    private readonly Dictionary<(SchemaLocation Location, DynamicScope Scope), SchemaNode> _nodes = [];
    private readonly Queue<(SchemaLocation Location, DynamicScope Scope, SchemaNode Node)> _unread = [];
    private readonly Dictionary<SchemaNode, SchemaLocation> _locations = [];
    private readonly HashSet<SchemaLocation> _seen = [];
    private readonly Dictionary<string, SchemaPattern> _patterns = [];
    private readonly Dictionary<SchemaNode, int> _chainLengths = [];
    private long _copiedBytes;
    private long _patternSize;
    private string? _patternProblem;

    private SchemaGraphBuilder(ReferenceResolver resolver) => _resolver = resolver;

    /// <param name="patternProblem">Names the first pattern that is too costly, if there is one.</param>
    public static SchemaNode Build(ReferenceResolver resolver, out string? patternProblem)
    {
        var builder = new SchemaGraphBuilder(resolver);
        var root = builder.NodeAt(resolver.Root, new DynamicScope([]));
        while (builder._unread.TryDequeue(out var next))
        {
            new KeywordReader(builder, next.Location, next.Scope).ReadInto(next.Node);
        }

        foreach (var (node, location) in builder._locations)
        {
            builder.Complete(node, location, depth: 0);
        }

        patternProblem = builder._patternProblem;
        return root.Resolved;
    }

    /// <summary>The node of a subschema. Its keywords may not have been read yet.</summary>
    public SchemaNode NodeAt(SchemaLocation location, DynamicScope scope)
    {
        scope = scope.Enter(location.Resource);
        if (_nodes.TryGetValue((location, scope), out var node))
        {
            return node;
        }

        _copiedBytes += _seen.Add(location) ? 0 : JsonMarshal.GetRawUtf8Value(location.Value).Length;
        if (_nodes.Count == JsonSchemaLimits.SubschemasMax || _copiedBytes > SchemaLimits.ResolvedBytesMax)
        {
            throw location.Error("the references expand to too many subschemas");
        }

        node = new();
        _nodes.Add((location, scope), node);
        _locations.Add(node, location);
        _unread.Enqueue((location, scope, node));
        return node;
    }

    /// <summary>The target of <c>$ref</c>, <c>$dynamicRef</c> or <c>$recursiveRef</c>.</summary>
    public SchemaNode Follow(SchemaLocation keyword, DynamicScope scope)
    {
        var (target, fragment) = _resolver.Resolve(keyword);
        var isDynamic = keyword.Name != "$ref" && target.Resource.DynamicAnchors.ContainsKey(fragment);
        return NodeAt(isDynamic ? scope.Find(fragment) ?? target : target, scope);
    }

    /// <summary>Unused definitions are checked in the schema itself. Those of a reference already were.</summary>
    public bool IsInRootDocument(SchemaLocation location) =>
        location.Resource.Siblings == _resolver.Root.Resource.Siblings;

    public SchemaPattern Pattern(string source, SchemaLocation location)
    {
        if (_patterns.TryGetValue(source, out var pattern))
        {
            return pattern;
        }

        _patterns[source] = pattern = location.Read(_ => new SchemaPattern(source));
        if (pattern.CostProblem is { } problem)
        {
            _patternProblem ??= location.Error(problem).Message;
        }

        _patternSize += pattern.Size;
        return _patternSize <= JsonSchemaLimits.PatternSizeMax
            ? pattern
            : throw location.Error("the schema's patterns are too many or too large");
    }

    private static JsonTypes Union(IEnumerable<JsonTypes> types) => types.Aggregate(JsonTypes.None, (a, b) => a | b);

    private static JsonTypes PossibleTypes(SchemaNode node)
    {
        var types = node.AllOf.Aggregate(node.Types, (all, member) => all & member.PossibleTypes);
        foreach (var branches in new[] { node.AnyOf, node.OneOf }.Where(branches => branches.Length > 0))
        {
            types &= Union(branches.Select(branch => branch.PossibleTypes));
        }

        return node.Values is null ? types : types & Union(node.Values.Values.Select(JsonValues.TypeOf));
    }

    /// <summary>
    /// Refuses cycles and long chains that stay on one value, and sets what a node derives from such subschemas.
    /// Returns the length of the longest chain from the node.
    /// </summary>
    private int Complete(SchemaNode node, SchemaLocation location, int depth)
    {
        const int InProgress = -1;
        location = _locations.GetValueOrDefault(node, location);
        if (_chainLengths.TryGetValue(node, out var length) && length == InProgress)
        {
            throw location.Error("it refers to itself without passing through a property or an item");
        }

        if (depth + length > JsonSchemaLimits.ChainLengthMax)
        {
            throw location.Error(
                $"more than {JsonSchemaLimits.ChainLengthMax} references and combinations in a row apply to one value");
        }

        if (!_chainLengths.TryAdd(node, InProgress))
        {
            return length;
        }

        foreach (var subschema in node.InPlaceSubschemas())
        {
            length = Math.Max(length, 1 + Complete(subschema, location, depth + 1));
        }

        node.PossibleTypes = PossibleTypes(node);
        if (node.AllOf is [var only] && !node.HasAssertions && node.Subschemas().Count() == 1)
        {
            node.Resolved = only.Resolved;
        }

        return _chainLengths[node] = length;
    }
}
