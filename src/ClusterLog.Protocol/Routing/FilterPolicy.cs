using System.Text.Json;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Routing;

/// <summary>A compiled SNS filter policy. It matches a JSON object: the message body, or the attributes in that form. Immutable.</summary>
internal sealed class FilterPolicy
{
    private const int KeysMax = 5;
    private const int CombinationsMax = 150;

    private readonly List<Func<JsonElement, bool>> _conditions = [];
    private readonly int _keys;
    private readonly long _combinations = 1;

    private FilterPolicy(JsonElement policy, bool allowsNesting, int depth)
    {
        foreach (var member in policy.EnumerateObject())
        {
            var (condition, keys, combinations) = Compile(member.Name, member.Value, allowsNesting, depth);
            _conditions.Add(condition);
            _keys += keys;
            _combinations *= combinations;
            if (_keys > KeysMax || _combinations > CombinationsMax)
            {
                throw Invalid(_keys > KeysMax ? $"Filter policy can not have more than {KeysMax} keys" : "Filter policy is too complex");
            }
        }
    }

    public static FilterPolicy Parse(string json, bool isForBody) =>
        new(JsonText.Parse(json) is { ValueKind: JsonValueKind.Object } policy ? policy : throw Invalid("Filter policy must be a JSON object"), isForBody, 1);

    public static FormatException Invalid(string reason) => new($"FilterPolicy: {reason}");

    /// <summary>Only the empty policy matches a message without properties; not even <c>"exists": false</c> does.</summary>
    public bool Matches(JsonElement message) =>
        _conditions.Count == 0 || (message.ValueKind == JsonValueKind.Object && message.GetPropertyCount() > 0 && Holds(message));

    private static (Func<JsonElement, bool> Condition, int Keys, long Combinations) Compile(string key, JsonElement rule, bool allowsNesting, int depth)
    {
        if (IsPolicy(rule))
        {
            var nested = allowsNesting ? new FilterPolicy(rule, true, depth + 1)
                : throw new FormatException(
                    "Filter policy scope MessageAttributes does not support nested filter policy");
            return (parent => Values(parent, key).DefaultIfEmpty().Any(nested.Holds), nested._keys, nested._combinations);
        }

        var items = rule.ValueKind == JsonValueKind.Array && rule.GetArrayLength() > 0 ? rule.EnumerateArray().ToList()
            : throw Invalid($"\"{key}\" must be an object or an array, and not empty");

        // Any other "$or" is an ordinary key.
        if (key == "$or" && items.Count > 1 && items.All(static item => IsPolicy(item) && !item.EnumerateObject().Any(static one => ValueRule.IsOperator(one.Name))))
        {
            var branches = items.ConvertAll(item => new FilterPolicy(item, allowsNesting, depth));
            return (parent => branches.Exists(one => one.Holds(parent)), branches.Max(static one => one._keys), branches.Sum(static one => one._combinations));
        }

        var rules = items.ConvertAll(ValueRule.Compile);
        return (
            parent => Values(parent, key).Where(static value => value.ValueKind != JsonValueKind.Object).DefaultIfEmpty().Any(value => rules.Exists(one => one(value))),
            1,
            (long)rules.Count * depth);
    }

    private static bool IsPolicy(JsonElement rule) => rule.ValueKind == JsonValueKind.Object && rule.GetPropertyCount() > 0;

    private static IEnumerable<JsonElement> Values(JsonElement parent, string key) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(key, out var value) ? Flatten(value) : [];

    public static IEnumerable<JsonElement> Flatten(JsonElement value) =>
        value.ValueKind == JsonValueKind.Array ? value.EnumerateArray().SelectMany(Flatten) : [value];

    private bool Holds(JsonElement parent) => _conditions.TrueForAll(condition => condition(parent));
}
