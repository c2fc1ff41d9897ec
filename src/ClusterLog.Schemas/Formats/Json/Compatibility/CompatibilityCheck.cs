using ClusterLog.Protocol.Schemas;
using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Compatibility;

/// <summary>
/// Proves that a reader accepts every value that a writer accepts, one JSON type at a time. What it cannot prove is a
/// problem. <see cref="UnionRules"/> has the one exception.
/// </summary>
internal sealed class CompatibilityCheck
{
    private readonly Dictionary<(ValueSet Writer, int Reader, JsonTypes Type), Problem[]> _results = [];

    // The comparisons without problems, oldest first. Each may rest on one that was still in progress.
    private readonly Stack<(ValueSet Writer, int Reader, JsonTypes Type)> _provisional = [];

    private CompatibilityCheck(ValueSets sets) => Sets = sets;

    public ValueSets Sets { get; }

    public static IReadOnlyList<string> Run(SchemaNode writer, SchemaNode reader)
    {
        try
        {
            var budget = new WorkBudget(JsonSchemaLimits.CompatibilityStepsMax);
            var check = new CompatibilityCheck(new(new SchemaClasses(writer, reader, budget), budget));
            return [.. check.Compare(check.Sets.Of(writer), reader).Select(problem => problem.ToString())];
        }
        catch (SchemaException exception)
        {
            return [$"$: the schemas are too complex to compare: {exception.Message}"];
        }
    }

    public Problem[] Compare(ValueSet writer, SchemaNode reader)
    {
        Sets.Budget.Spend(1);
        if (writer.Implies(reader))
        {
            return [];
        }

        var refused = JsonValues.Split(writer.Types & ~reader.PossibleTypes)
            .Where(type => !writer.IsEmpty(type, depth: 1))
            .Aggregate(JsonTypes.None, (all, type) => all | type);
        var problems = JsonValues.Split(writer.Types & reader.PossibleTypes)
            .SelectMany(type => Compare(writer, reader, type));
        return Limit(refused == JsonTypes.None ? problems : problems.Prepend(WrongType(refused, reader)));
    }

    /// <summary>Compares the writer's values of a single type.</summary>
    public Problem[] Compare(ValueSet writer, SchemaNode reader, JsonTypes type)
    {
        Sets.Budget.Spend(1);
        if (writer.Implies(reader) || writer.IsEmpty(type, depth: 0))
        {
            return [];
        }

        var key = (writer, Sets.ClassOf(reader), type);
        if (_results.TryGetValue(key, out var problems))
        {
            return problems;
        }

        // A recursive schema comes back here for a part of the value, and may then assume success.
        Sets.Budget.Spend(8 + writer.Nodes.Length);
        var earlier = _provisional.Count;
        _results[key] = [];
        _provisional.Push(key);
        problems = CompareBranches(writer, reader.Resolved, type);
        if (problems.Length > 0)
        {
            while (_provisional.Count > earlier)
            {
                _results.Remove(_provisional.Pop());
            }

            _results[key] = problems;
        }

        return problems;
    }

    private static Problem[] Limit(IEnumerable<Problem> problems) =>
        [.. problems.Distinct().Take(SchemaLimits.ProblemsMax)];

    private static Problem WrongType(JsonTypes refused, SchemaNode reader)
    {
        var allowed = refused == JsonTypes.All ? "any value" : JsonValues.Describe(refused);
        var accepted = JsonValues.Describe(reader.PossibleTypes);
        return reader.PossibleTypes == JsonTypes.None
            ? new("the writer allows a value here, but the reader does not")
            : new($"the writer allows {allowed}, but the reader only {accepted} (type)");
    }

    /// <summary>Splits the writer's unions only if its other keywords are not enough.</summary>
    private Problem[] CompareBranches(ValueSet writer, SchemaNode reader, JsonTypes type)
    {
        var problems = CompareKeywords(writer, reader, type);
        if (problems.Length == 0 || writer.Values(type) is not null || writer.OpenUnions() is not [_, ..] unions)
        {
            return problems;
        }

        // Trying each union alone first avoids the product of all of them.
        if (unions.Count > 1 && unions.Any(union => Branches(writer, union, type)
            .All(branch => branch.Implies(reader) || CompareKeywords(branch, reader, type).Length == 0)))
        {
            return [];
        }

        // A branch that the reader lacks is the likely cause, and trying all others first would take quadratic time.
        Sets.Budget.Spend((reader.AnyOf.Length + reader.OneOf.Length) / 16);
        var kept = reader.AnyOf.Concat(reader.OneOf).Select(Sets.ClassOf).ToHashSet();
        return Branches(writer, [.. unions[0].OrderBy(branch => kept.Contains(Sets.ClassOf(branch)))], type)
            .Select(branch => Compare(branch, reader, type))
            .FirstOrDefault(found => found.Length > 0, []);
    }

    private static IEnumerable<ValueSet> Branches(ValueSet writer, SchemaNode[] union, JsonTypes type) =>
        union.Where(branch => branch.PossibleTypes.HasFlag(type)).Select(branch => writer.And(branch));

    private Problem[] CompareKeywords(ValueSet writer, SchemaNode reader, JsonTypes type)
    {
        if (!reader.PossibleTypes.HasFlag(type))
        {
            return [WrongType(type, reader)];
        }

        if (writer.Values(type) is { } values)
        {
            return Limit(values
                .Where(value => !Sets.Accepts(reader, value))
                .Select(value => new Problem($"the writer allows {JsonText.Show(value)}, but the reader does not")));
        }

        if (reader.Values is not null)
        {
            return [Problem.Requires("one of a list of values (enum or const)")];
        }

        var own = type switch
        {
            JsonTypes.Object => new ObjectRules(this, writer, reader).Compare(),
            JsonTypes.Array => new ArrayRules(this, writer, reader).Compare(),
            JsonTypes.String => ScalarRules.CompareStrings(writer, reader),
            _ => ScalarRules.CompareNumbers(writer, reader, type),
        };
        var members = reader.AllOf.Append(Sets.Unevaluated(reader, isWriter: false)).OfType<SchemaNode>();
        return Limit(own
            .Concat(members.SelectMany(member => Compare(writer, member, type)))
            .Concat(new UnionRules(this, writer, reader, type).Compare()));
    }
}
