using System.Net;
using System.Text.Json;
using ClusterLog.Protocol.Patterns;
using Rule = System.Func<System.Text.Json.JsonElement, bool>;

namespace ClusterLog.Protocol.Routing;

/// <summary>Compiles one item of a filter policy's array. A rule gets an undefined element if the key is absent.</summary>
internal static class ValueRule
{
    private const int WildcardsMax = 3;
    private const int ExclusionsMax = 150;

    public static bool IsOperator(string name) => name is "exists" or "anything-but" or "numeric" or "cidr" or "prefix" or "suffix" or "equals-ignore-case" or "wildcard";

    public static Rule Compile(JsonElement rule) => Operator(rule) switch
    {
        null => Exact(rule),
        { Name: "exists", Value.ValueKind: JsonValueKind.True } => static value =>
            value.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null) && !(value.ValueKind == JsonValueKind.String && value.ValueEquals(""u8)),
        { Name: "exists", Value.ValueKind: JsonValueKind.False } => static value => value.ValueKind == JsonValueKind.Undefined,
        { Name: "exists" } => throw FilterPolicy.Invalid("exists match pattern must be either true or false."),
        { Name: "anything-but", Value: var operand } => AnythingBut(operand),
        { Name: "numeric", Value: var operand } => Numeric(Items(operand)),
        { } other => OnText(other.Name, other.Value),
    };

    private static JsonProperty? Operator(JsonElement rule) => rule.ValueKind != JsonValueKind.Object ? null
        : rule.GetPropertyCount() == 1 ? rule.EnumerateObject().First()
        : throw FilterPolicy.Invalid("Only one key allowed in match expression");

    private static JsonElement[] Items(JsonElement operand) => operand.ValueKind == JsonValueKind.Array ? [.. operand.EnumerateArray()] : [operand];

    private static Rule Exact(JsonElement rule) => rule.ValueKind switch
    {
        JsonValueKind.String when rule.GetString() is var text => value => value.ValueKind == JsonValueKind.String && value.ValueEquals(text),
        JsonValueKind.Number => Compare("=", rule),
        JsonValueKind.True or JsonValueKind.False or JsonValueKind.Null => value => value.ValueKind == rule.ValueKind,
        _ => throw FilterPolicy.Invalid("Match value must be String, number, true, false, or null"),
    };

    private static Rule AnythingBut(JsonElement operand)
    {
        var excluded = Operator(operand) is { } inner ? Array.ConvertAll(Items(inner.Value), item => OnText(inner.Name, item)) : Array.ConvertAll(Items(operand), Exact);
        return excluded.Length is > 0 and <= ExclusionsMax
            ? value => value.ValueKind != JsonValueKind.Undefined && !Array.Exists(excluded, rule => rule(value))
            : throw FilterPolicy.Invalid($"anything-but needs 1 to {ExclusionsMax} values");
    }

    private static Rule Numeric(JsonElement[] terms)
    {
        if (terms.Length == 2)
        {
            return Compare(terms[0].ToString(), terms[1]);
        }

        if (terms.Length != 4 || terms[0].ToString() is not (">" or ">=") || terms[2].ToString() is not ("<" or "<="))
        {
            throw FilterPolicy.Invalid("numeric needs one comparison, or a lower and then an upper bound");
        }

        var (above, below) = (Compare(terms[0].ToString(), terms[1]), Compare(terms[2].ToString(), terms[3]));
        return Number(terms[1]) < Number(terms[3]) ? value => above(value) && below(value) : throw FilterPolicy.Invalid("Bottom must be less than top");
    }

    private static Rule Compare(string comparison, JsonElement operand)
    {
        var bound = Number(operand) is >= -1e9 and <= 1e9 and var number ? number : throw FilterPolicy.Invalid($"Value of {comparison} must be numeric, from -1e9 to 1e9");
        return comparison switch
        {
            "=" => value => Number(value) == bound,
            "<" => value => Number(value) < bound,
            "<=" => value => Number(value) <= bound,
            ">" => value => Number(value) > bound,
            ">=" => value => Number(value) >= bound,
            _ => throw FilterPolicy.Invalid($"Unrecognized numeric range operator: {comparison}"),
        };
    }

    /// <summary>SNS compares five decimal places. NaN fails every comparison.</summary>
    private static double Number(JsonElement value) => value.ValueKind == JsonValueKind.Number && value.TryGetDouble(out var number) ? Math.Round(number, 5) : double.NaN;

    private static Rule OnText(string name, JsonElement operand)
    {
        var pattern = operand.ToString();
        Func<string, bool> matches = name switch
        {
            "prefix" => text => text.StartsWith(pattern, StringComparison.Ordinal),
            "suffix" => text => text.EndsWith(pattern, StringComparison.Ordinal),
            "equals-ignore-case" => text => text.Equals(pattern, StringComparison.OrdinalIgnoreCase),
            "wildcard" => pattern.AsSpan().Count('*') <= WildcardsMax ? new GlobPattern(pattern).Matches
                : throw FilterPolicy.Invalid($"A pattern can have at most {WildcardsMax} wildcards"),
            "cidr" => IPNetwork.TryParse(pattern, out var network) ? text => IsIn(network, text) : throw FilterPolicy.Invalid($"Malformed CIDR {pattern}"),
            _ => throw FilterPolicy.Invalid($"Unrecognized match type {name}"),
        };
        return operand.ValueKind == JsonValueKind.String ? value => value.ValueKind == JsonValueKind.String && matches(value.GetString()!)
            : throw FilterPolicy.Invalid($"{name} match pattern must be a string");
    }

    // The parser also accepts short forms such as "10.1", which are not addresses here.
    private static bool IsIn(IPNetwork network, string text) =>
        (text.Contains(':') || text.AsSpan().Count('.') == 3) && IPAddress.TryParse(text, out var address) && network.Contains(address);
}
