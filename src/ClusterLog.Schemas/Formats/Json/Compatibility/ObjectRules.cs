using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Compatibility;

/// <summary>Compares the keywords of objects, under open, closed and partially open content models.</summary>
internal sealed class ObjectRules(CompatibilityCheck check, ValueSet writer, SchemaNode reader)
{
    public IEnumerable<Problem> Compare() =>
        CompareCounts().Concat(CompareNamed()).Concat(CompareUnnamed()).Concat(CompareDependencies());

    private IEnumerable<Problem> CompareCounts()
    {
        check.Sets.Budget.Spend(reader.Required.Length / 8);
        foreach (var name in reader.RequiredWithoutDefault.Where(name => !writer.Required.Contains(name)))
        {
            yield return Problem.Requires("this property (required)").Under(JsonText.PathSegment(name));
        }

        if (reader.PropertyCount.FindBrokenRule(writer.PropertyCount, "properties", "Properties") is { } rule)
        {
            yield return Problem.Requires(rule);
        }

        if (reader.PropertyNames is { } names && !AcceptsNames(names))
        {
            yield return Problem.Requires("certain property names (propertyNames)");
        }
    }

    private bool AcceptsNames(SchemaNode schema)
    {
        var names = check.Sets.Of(writer.Nodes.Select(node => node.PropertyNames));
        return check.Compare(names, schema, JsonTypes.String).Length == 0
            || writer.AllowedNames?.All(name =>
                check.Sets.Accepts(schema, JsonElement.Parse(JsonValue.Create(name).ToJsonString()))) == true;
    }

    /// <summary>Compares the properties that either side declares.</summary>
    private IEnumerable<Problem> CompareNamed()
    {
        var restrictsOthers = reader.AdditionalProperties is not null || reader.PatternProperties.Length > 0;
        var declaring = restrictsOthers ? writer.Nodes.Prepend(reader) : [reader];
        foreach (var name in declaring.SelectMany(node => node.Properties.Keys).Distinct())
        {
            check.Sets.Budget.Spend(1 + (name.Length / 64));
            var values = writer.Property(name);
            var problems = check.Sets.PropertySchemas(reader, name).SelectMany(schema => check.Compare(values, schema));
            foreach (var problem in Explain(name, values, [.. problems]))
            {
                yield return problem.Under(JsonText.PathSegment(name));
            }
        }
    }

    /// <summary>Names the content model where it is the cause, because that surprises most users.</summary>
    private Problem[] Explain(string name, ValueSet values, Problem[] problems)
    {
        if (problems.Length == 0)
        {
            return problems;
        }

        if (values.Types == JsonTypes.All && !writer.Nodes.Any(node => node.Properties.ContainsKey(name)))
        {
            return
            [
                new("the reader adds this property, but the writer has an open content model and allows any value "
                    + "for it (additionalProperties)"),
            ];
        }

        return check.Sets.PropertySchemas(reader, name) is [{ PossibleTypes: JsonTypes.None } only]
            && only == reader.AdditionalProperties
            ? [new("the writer has this property, but the reader has a closed content model without it")]
            : problems;
    }

    /// <summary>Compares the properties that neither side declares.</summary>
    private IEnumerable<Problem> CompareUnnamed()
    {
        foreach (var (pattern, schema) in reader.PatternProperties)
        {
            foreach (var problem in CompareGroup(schema, node => SchemasMatching(node, pattern)))
            {
                yield return problem.Under($"[matching {JsonText.Quote(pattern.Source)}]");
            }
        }

        if (reader.AdditionalProperties is not { } additional)
        {
            yield break;
        }

        var problems = CompareGroup(additional, SchemasOutsideReaderPatterns);
        if (problems.Length > 0 && additional.PossibleTypes == JsonTypes.None)
        {
            problems = [new("the writer allows undeclared properties, but the reader does not (additionalProperties)")];
        }

        foreach (var problem in problems)
        {
            yield return problem.Under(".*");
        }
    }

    /// <summary>Compares a group of names.</summary>
    /// <param name="alternatives">The subschemas of a writer's node of which at least one applies to each name.</param>
    private Problem[] CompareGroup(SchemaNode schema, Func<SchemaNode, SchemaNode?[]> alternatives)
    {
        check.Sets.Budget.Spend(writer.Nodes.Sum(node => 1 + node.PatternProperties.Length));
        var all = writer.Nodes.Select(alternatives).ToList();
        var certain = check.Sets.Of(all.Where(options => options.Length == 1).Select(options => options[0]));
        var problems = check.Compare(certain, schema);
        foreach (var options in all.Where(options => options.Length > 1 && problems.Length > 0))
        {
            problems = [.. options.SelectMany(option => check.Compare(certain.And(option), schema))];
        }

        return problems;
    }

    private static SchemaNode?[] SchemasMatching(SchemaNode node, SchemaPattern pattern)
    {
        if (Array.Find(node.PatternProperties, each => each.Pattern.Source == pattern.Source).Schema is { } same)
        {
            return [same];
        }

        var overlapping = node.PatternProperties.Where(each => each.Pattern.MayOverlap(pattern));
        return [.. overlapping.Select(each => each.Schema), node.AdditionalProperties];
    }

    private SchemaNode?[] SchemasOutsideReaderPatterns(SchemaNode node)
    {
        check.Sets.Budget.Spend(reader.PatternProperties.Length);
        var covered = reader.PatternProperties.Select(each => each.Pattern.Source).ToHashSet();
        var others = node.PatternProperties.Where(each => !covered.Contains(each.Pattern.Source));
        return [.. others.Select(each => each.Schema), node.AdditionalProperties];
    }

    private IEnumerable<Problem> CompareDependencies()
    {
        foreach (var (name, schema) in reader.Dependencies)
        {
            if (writer.Property(name).Types == JsonTypes.None)
            {
                continue;
            }

            var present = writer.And(writer.Nodes.Select(node => node.Dependencies.GetValueOrDefault(name)));
            foreach (var problem in check.Compare(present, schema, JsonTypes.Object))
            {
                var text = $"if {JsonText.Quote(name)} is present, {problem.Text}";
                yield return problem with { Text = JsonText.Shorten(text, 400) };
            }
        }
    }
}
