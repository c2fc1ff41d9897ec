using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Compatibility;

/// <summary>Compares the keywords of strings and numbers.</summary>
internal static class ScalarRules
{
    public static IEnumerable<Problem> CompareStrings(ValueSet writer, SchemaNode reader)
    {
        if (reader.Length.FindBrokenRule(writer.Length, "characters", "Length") is { } length)
        {
            yield return Problem.Requires(length);
        }

        if (reader.Pattern is { } pattern && !writer.Nodes.Any(node => node.Pattern?.Source == pattern.Source))
        {
            yield return Problem.Requires($"the pattern {JsonText.Quote(pattern.Source)}");
        }
    }

    public static IEnumerable<Problem> CompareNumbers(ValueSet writer, SchemaNode reader, JsonTypes type)
    {
        foreach (var bound in new[] { reader.Minimum, reader.Maximum }.OfType<NumberBound>())
        {
            if (writer.Bound(type, bound.IsMinimum)?.Implies(bound) != true)
            {
                yield return Problem.Requires($"a value {(bound.IsExclusive ? "" : "of ")}{bound}");
            }
        }

        if (reader.MultipleOf is { } divisor
            && !(type == JsonTypes.Integer && JsonNumber.One.IsMultipleOf(divisor))
            && !writer.Nodes.Any(node => node.MultipleOf?.IsMultipleOf(divisor) == true))
        {
            yield return Problem.Requires($"a multiple of {divisor} (multipleOf)");
        }
    }
}
