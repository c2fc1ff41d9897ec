namespace ClusterLog.Schemas.Formats.Json.Parsing;

/// <summary>
/// The outermost dynamic anchor of each name on the way to a subschema. A subschema gets one node per scope, which
/// resolves <c>$dynamicRef</c> and <c>$recursiveRef</c> while parsing. Most schemas have only the empty scope.
/// </summary>
internal sealed class DynamicScope(Dictionary<string, SchemaLocation> anchors)
{
    private const int AnchorsMax = 64;

    private readonly Dictionary<SchemaResource, DynamicScope> _entered = [];

    public SchemaLocation? Find(string anchor) => anchors.GetValueOrDefault(anchor);

    public DynamicScope Enter(SchemaResource resource)
    {
        if (resource.DynamicAnchors.Count == 0)
        {
            return this;
        }

        if (!_entered.TryGetValue(resource, out var scope))
        {
            var added = resource.DynamicAnchors.Where(anchor => !anchors.ContainsKey(anchor.Key)).ToList();
            if (anchors.Count + added.Count > AnchorsMax)
            {
                throw resource.Root.Error($"more than {AnchorsMax} dynamic anchors are in scope");
            }

            _entered[resource] = scope = added.Count == 0 ? this : new(new(anchors.Concat(added)));
        }

        return scope;
    }
}
