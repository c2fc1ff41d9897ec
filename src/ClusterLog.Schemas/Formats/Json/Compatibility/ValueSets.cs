using System.Text.Json;
using ClusterLog.Schemas.Formats.Json.Model;
using ClusterLog.Schemas.Formats.Json.Validation;

namespace ClusterLog.Schemas.Formats.Json.Compatibility;

/// <summary>Creates the <see cref="ValueSet"/>s of one check. Equivalent schemas give the same instance.</summary>
internal sealed class ValueSets(SchemaClasses classes, WorkBudget budget)
{
    private readonly Dictionary<string, ValueSet> _sets = [];
    private readonly Dictionary<(SchemaNode Node, bool IsWriter), SchemaNode?> _unevaluated = [];

    public WorkBudget Budget => budget;

    public int ClassOf(SchemaNode node) => classes.Of(node);

    /// <summary>The values that match all given schemas. Null stands for a keyword that is absent.</summary>
    public ValueSet Of(params IEnumerable<SchemaNode?> schemas)
    {
        var members = new SortedDictionary<int, SchemaNode>();
        var unread = new Stack<SchemaNode?>(schemas);
        while (unread.TryPop(out var next))
        {
            budget.Spend(2);
            if (next?.Resolved is { } node && members.TryAdd(classes.Of(node), node))
            {
                Array.ForEach(node.AllOf, unread.Push);
                unread.Push(Unevaluated(node, isWriter: true));
            }
        }

        var key = string.Join(',', members.Keys);
        if (!_sets.TryGetValue(key, out var set))
        {
            budget.Spend(16 + members.Values.Sum(SetupCost));
            _sets[key] = set = new(this, [.. members.Values]);
        }

        return set;
    }

    public bool Accepts(SchemaNode schema, JsonElement value) =>
        new PayloadEvaluation(schema.Resolved, budget).Accepts(value);

    /// <summary>The subschemas that a node's own keywords apply to a property.</summary>
    public List<SchemaNode> PropertySchemas(SchemaNode node, string name)
    {
        List<SchemaNode> schemas = node.Properties.TryGetValue(name, out var declared) ? [declared] : [];
        var matching = node.PatternProperties.Where(each => each.Pattern.IsMatch(name, budget));
        schemas.AddRange(matching.Select(each => each.Schema));
        return schemas.Count == 0 && node.AdditionalProperties is { } additional ? [additional] : schemas;
    }

    /// <summary>
    /// Restates a node's unevaluated keywords with <c>additionalProperties</c> and <c>items</c>. What only some
    /// branches evaluate counts as evaluated for a writer and as unevaluated for a reader, which errs on the safe side.
    /// </summary>
    public SchemaNode? Unevaluated(SchemaNode node, bool isWriter)
    {
        if (node is { UnevaluatedProperties: null, UnevaluatedItems: null })
        {
            return null;
        }

        if (!_unevaluated.TryGetValue((node, isWriter), out var restated))
        {
            _unevaluated[(node, isWriter)] = restated = Restate(node, isWriter);
        }

        return restated;
    }

    private static int SetupCost(SchemaNode node) =>
        node.Required.Length + (node.OneOf.Length / 4) + (node.Properties.Count / 16);

    private SchemaNode Restate(SchemaNode node, bool isWriter)
    {
        var evaluators = new HashSet<SchemaNode> { node };
        var unread = new Stack<SchemaNode>(evaluators);
        while (unread.TryPop(out var next))
        {
            budget.Spend(1 + next.Properties.Count + next.PatternProperties.Length + next.PrefixItems.Length);
            foreach (var subschema in isWriter ? next.InPlaceSubschemas() : next.AllOf)
            {
                budget.Spend(1);
                if (evaluators.Add(subschema))
                {
                    unread.Push(subschema);
                }
            }
        }

        var coversProperties = evaluators.Any(each =>
            each.AdditionalProperties is not null || (each != node && each.UnevaluatedProperties is not null));
        var coversItems = evaluators.Any(each => each.Items is not null || (isWriter && each.Contains is not null)
            || (each != node && each.UnevaluatedItems is not null));
        var patterns = evaluators.SelectMany(each => each.PatternProperties);
        var any = new SchemaNode();
        return new()
        {
            Properties = evaluators.SelectMany(each => each.Properties.Keys).Distinct().ToDictionary(n => n, _ => any),
            PatternProperties = [.. patterns.Select(each => (each.Pattern, any))],
            AdditionalProperties = coversProperties ? null : node.UnevaluatedProperties,
            PrefixItems = [.. Enumerable.Repeat(any, evaluators.Max(each => each.PrefixItems.Length))],
            Items = coversItems ? null : node.UnevaluatedItems,
        };
    }
}
