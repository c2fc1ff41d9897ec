using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Compatibility;

/// <summary>Compares a writer's values of one type with a reader's anyOf, oneOf, not and if.</summary>
internal sealed class UnionRules(CompatibilityCheck check, ValueSet writer, SchemaNode reader, JsonTypes type)
{
    private const int LargeUnion = 16;

    private string TypeName => JsonValues.Describe(type);

    public IEnumerable<Problem> Compare()
    {
        var problems = CompareUnion(reader.AnyOf, "anyOf").Concat(CompareUnion(reader.OneOf, "oneOf"));
        foreach (var problem in problems.Concat(CompareCondition()))
        {
            yield return problem;
        }

        if (reader.Not is { } forbidden && !Avoids(forbidden))
        {
            yield return new("the writer may allow values that the reader forbids (not)");
        }
    }

    private Problem[] CompareUnion(SchemaNode[] union, string keyword)
    {
        if (union.Length == 0 || writer.Nodes.Any(node => HasSameBranches(node.OneOf, union)))
        {
            return [];
        }

        return CompareChangedBranches(union, keyword) ?? CompareWithBranches(union, keyword);
    }

    /// <summary>
    /// Takes linear time for the usual edit of a large union, which keeps most branches. Returns null if the writer has
    /// no such union, or if a kept branch may overlap a new one.
    /// </summary>
    private Problem[]? CompareChangedBranches(SchemaNode[] union, string keyword)
    {
        var isExclusive = keyword == "oneOf";
        var earlier = writer.Nodes.Select(node => isExclusive ? node.OneOf : node.AnyOf)
            .FirstOrDefault(branches => branches.Length >= LargeUnion && !branches.Any(writer.Implies));
        if (earlier is null)
        {
            return null;
        }

        check.Sets.Budget.Spend((earlier.Length + union.Length) / 8);
        var classes = union.Select(check.Sets.ClassOf).ToHashSet();
        var isKept = earlier.Where(branch => branch.PossibleTypes.HasFlag(type))
            .ToLookup(branch => classes.Contains(check.Sets.ClassOf(branch)));
        if (classes.Count < union.Length || isKept[true].Count() <= isKept[false].Count())
        {
            return null;
        }

        var added = union.ExceptBy(earlier.Select(check.Sets.ClassOf), check.Sets.ClassOf).Select(SetOf).ToList();
        if (isExclusive && !isKept[true].Select(SetOf).All(kept => added.TrueForAll(other => AreApart(kept, other))))
        {
            return null;
        }

        return isKept[false]
            .Select(branch => new UnionRules(check, writer.And(branch), reader, type))
            .Select(rules => rules.CompareWithBranches(union, keyword))
            .FirstOrDefault(problems => problems.Length > 0, []);

        ValueSet SetOf(SchemaNode branch) => check.Sets.Of(branch);
    }

    private bool AreApart(ValueSet first, ValueSet second)
    {
        check.Sets.Budget.Spend(1);
        return (type == JsonTypes.Object && first.HasOtherTagThan(second))
            || first.And(second.Nodes).IsEmpty(type, depth: 2);
    }

    private Problem[] CompareWithBranches(SchemaNode[] union, string keyword)
    {
        check.Sets.Budget.Spend(union.Length / 8);
        var branches = union.Where(branch => branch.PossibleTypes.HasFlag(type) && !writer.Excludes(branch)).ToList();
        if (type == JsonTypes.Object)
        {
            branches.RemoveAll(branch => writer.HasOtherTagThan(check.Sets.Of(branch)));
        }

        var match = branches.FindIndex(writer.Implies) is >= 0 and var same ? same : branches.FindIndex(Fits);
        if (match < 0)
        {
            return ExplainMiss(union, keyword);
        }

        branches.RemoveAt(match);
        return keyword == "oneOf" && branches.Any(AlsoMatches)
            ? [new($"the writer's {TypeName} values can match several of the reader's branches (oneOf)")]
            : [];
    }

    /// <summary>Gives the problems of the branch that was most likely meant for the writer's values.</summary>
    private Problem[] ExplainMiss(SchemaNode[] union, string keyword)
    {
        var branches = Array.FindAll(union, branch => branch.PossibleTypes.HasFlag(type));
        var closest = branches.Length == 1 ? branches : Array.FindAll(branches, branch => !IsDisjoint(branch));
        var problems = (closest.Length > 0 ? closest : branches.Take(1))
            .Select(branch => check.Compare(writer, branch, type))
            .MinBy(found => found.Length) ?? [];
        return branches.Length == 1 && problems.Length > 0
            ? problems
            : [new($"no branch of the reader accepts all of the writer's {TypeName} values ({keyword})"), .. problems];
    }

    private bool HasSameBranches(SchemaNode[] first, SchemaNode[] second) =>
        first.Length == second.Length
        && first.Select(check.Sets.ClassOf).SequenceEqual(second.Select(check.Sets.ClassOf));

    /// <summary>
    /// Open objects without a tag always overlap in theory, yet adding an event type to a oneOf is an everyday change
    /// that Confluent documents as compatible. So objects conflict only if all of them match a second branch.
    /// </summary>
    private bool AlsoMatches(SchemaNode branch) => !Avoids(branch) && (type != JsonTypes.Object || Fits(branch));

    private IEnumerable<Problem> CompareCondition()
    {
        if (reader.If is not { } condition)
        {
            return [];
        }

        var conditionClass = check.Sets.ClassOf(condition);
        var same = writer.Nodes.Where(node => node.If is not null && check.Sets.ClassOf(node.If) == conditionClass);
        var whenTrue = reader.Then is null || IsDisjoint(condition)
            ? []
            : check.Compare(writer.And(same.Select(node => node.Then).Append(condition)), reader.Then, type);
        var whenFalse = reader.Else is null || Fits(condition)
            ? []
            : check.Compare(writer.And(same.Select(node => node.Else)), reader.Else, type);
        return whenTrue.Concat(whenFalse);
    }

    private bool Fits(SchemaNode schema) => check.Compare(writer, schema, type).Length == 0;

    private bool IsDisjoint(SchemaNode schema) => writer.Excludes(schema) || writer.And(schema).IsEmpty(type, depth: 2);

    /// <summary>Whether no value of the writer matches the schema.</summary>
    private bool Avoids(SchemaNode schema) => IsDisjoint(schema) || writer.Nodes.Any(node =>
        node.Not is not null && check.Compare(check.Sets.Of(schema), node.Not, type).Length == 0);
}
