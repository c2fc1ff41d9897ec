using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Compatibility;

/// <summary>Compares the keywords of arrays.</summary>
internal sealed class ArrayRules(CompatibilityCheck check, ValueSet writer, SchemaNode reader)
{
    public IEnumerable<Problem> Compare()
    {
        var count = writer.ItemCount;
        if (reader.ItemCount.FindBrokenRule(count, "items", "Items") is { } rule)
        {
            yield return Problem.Requires(rule);
        }

        if (reader.UniqueItems && count.Max > 1 && !writer.Nodes.Any(node => node.UniqueItems))
        {
            yield return Problem.Requires("distinct items (uniqueItems)");
        }

        // The position after the longest prefix stands for all further ones.
        var rest = writer.Nodes.Append(reader).Max(node => node.PrefixItems.Length);
        for (var index = 0; index <= rest && index < count.Max; index++)
        {
            var items = writer.Item(index);
            if (items.Types == JsonTypes.None)
            {
                break;
            }

            var schema = reader.PrefixItems.ElementAtOrDefault(index) ?? reader.Items;
            foreach (var problem in schema is null ? [] : check.Compare(items, schema))
            {
                yield return problem.Under(index == rest ? "[*]" : $"[{index}]");
            }
        }

        if (reader.Contains is { } contains && !(HasEnough(contains, rest) && HasFewEnough(contains)))
        {
            yield return Problem.Requires("a number of matching items (contains)");
        }
    }

    private bool HasEnough(SchemaNode contains, int rest)
    {
        var needed = reader.ContainsCount.Min;
        return needed == 0
            || writer.Nodes.Any(node => node.Contains is not null && node.ContainsCount.Min >= needed
                && check.Compare(check.Sets.Of(node.Contains), contains).Length == 0)
            || (writer.ItemCount.Min >= needed && Enumerable.Range(0, Math.Min(needed, rest + 1))
                .All(index => check.Compare(writer.Item(index), contains).Length == 0));
    }

    private bool HasFewEnough(SchemaNode contains) => writer.ItemCount.Max <= reader.ContainsCount.Max
        || writer.Nodes.Any(node => node.Contains is not null && node.ContainsCount.Max <= reader.ContainsCount.Max
            && check.Compare(check.Sets.Of(contains), node.Contains).Length == 0);
}
