using System.Runtime.InteropServices;
using System.Text.Json;
using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Validation;

/// <summary>
/// The keywords that are not left to JsonSchema.Net. Its patterns have no timeout, its <c>enum</c> and
/// <c>uniqueItems</c> compare pairwise, and its lengths count graphemes instead of code points. Numbers use the same
/// exact arithmetic as the compatibility check.
/// </summary>
internal static class ValueRules
{
    private const int ValuesShownMax = 10;

    /// <summary>Returns the first keyword that the value breaks, or null.</summary>
    public static string? FindBrokenKeyword(SchemaNode node, JsonElement value, WorkBudget budget)
    {
        var kind = value.ValueKind;
        if (kind == JsonValueKind.Number)
        {
            // Arithmetic on long numbers is quadratic.
            var length = Math.Min(Size(value), JsonSchemaLimits.NumberLengthMax) + (node.MultipleOf?.Digits ?? 0)
                + (node.Minimum?.Value.Digits ?? 0) + (node.Maximum?.Value.Digits ?? 0);
            budget.Spend((length * length / 4_096) + (Size(value) / 1_024));
        }

        var isAnyNumber = kind == JsonValueKind.Number && node.Types.HasFlag(JsonTypes.Number);
        if (!isAnyNumber && !node.Types.HasFlag(JsonValues.TypeOf(value)))
        {
            return "type";
        }

        if (node.Values is not null)
        {
            budget.Spend(Size(value) / (kind == JsonValueKind.String ? 64 : 4));
            if (!node.Values.ContainsKey(JsonValues.Key(value)))
            {
                return "enum";
            }
        }

        return kind switch
        {
            JsonValueKind.Number => CheckNumber(node, value),
            JsonValueKind.String => CheckString(node, value, budget),
            JsonValueKind.Array when node.UniqueItems && !HasUniqueItems(value, budget) => "uniqueItems",
            _ => null,
        };
    }

    /// <summary>Explains a result of <see cref="FindBrokenKeyword"/>, without quoting the payload.</summary>
    public static string? Describe(string keyword, SchemaNode node, JsonElement value) => keyword switch
    {
        "type" when node.PossibleTypes == JsonTypes.None => "the schema allows no value here",
        "type" => $"expected {JsonValues.Describe(node.PossibleTypes)}, found {TypeName(value)} (type)",
        "enum" when node.Values!.Count == 1 => $"must be {JsonText.Show(node.Values.Values.First())} (const)",
        "enum" => $"must be one of {ListValues(node.Values!)} (enum)",
        "minimum" => $"must be {node.Minimum}",
        "maximum" => $"must be {node.Maximum}",
        "multipleOf" => $"must be a multiple of {node.MultipleOf} (multipleOf)",
        "minLength" => $"must have at least {node.Length.Min} characters (minLength)",
        "maxLength" => $"must have at most {node.Length.Max} characters (maxLength)",
        "pattern" => $"must match {JsonText.Quote(node.Pattern!.Source)} (pattern)",
        "uniqueItems" => "must not have equal items (uniqueItems)",
        _ => null,
    };

    private static int Size(JsonElement value) => JsonMarshal.GetRawUtf8Value(value).Length;

    private static string TypeName(JsonElement value) =>
        value.ValueKind == JsonValueKind.Number ? "number" : JsonValues.Describe(JsonValues.TypeOf(value));

    private static string ListValues(Dictionary<string, JsonElement> values) =>
        string.Join(", ", values.Values.Take(ValuesShownMax).Select(JsonText.Show))
        + (values.Count > ValuesShownMax ? $" and {values.Count - ValuesShownMax} more" : "");

    private static string? CheckNumber(SchemaNode node, JsonElement value)
    {
        if (node is { Minimum: null, Maximum: null, MultipleOf: null })
        {
            return null;
        }

        var number = JsonNumber.From(value);
        if (node.Minimum?.Allows(number) == false)
        {
            return "minimum";
        }

        if (node.Maximum?.Allows(number) == false)
        {
            return "maximum";
        }

        return node.MultipleOf is { } divisor && !number.IsMultipleOf(divisor) ? "multipleOf" : null;
    }

    private static string? CheckString(SchemaNode node, JsonElement value, WorkBudget budget)
    {
        if (node.Length == CountRange.Any && node.Pattern is null)
        {
            return null;
        }

        budget.Spend(Size(value) / 128);
        var text = value.GetString()!;
        var length = text.Length;
        foreach (var next in text)
        {
            length -= char.IsLowSurrogate(next) ? 1 : 0;
        }

        if (length < node.Length.Min || length > node.Length.Max)
        {
            return length < node.Length.Min ? "minLength" : "maxLength";
        }

        return node.Pattern?.IsMatch(text, budget) == false ? "pattern" : null;
    }

    private static bool HasUniqueItems(JsonElement array, WorkBudget budget)
    {
        budget.Spend(Size(array) / 4);
        var seen = new HashSet<string>();
        return array.EnumerateArray().All(item => seen.Add(JsonValues.Key(item)));
    }
}
