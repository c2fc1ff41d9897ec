using System.Text.Json;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// A value in the JSON policy of a queue, topic or subscription. The default value is absent. Reading the wrong type
/// throws <see cref="FormatException"/>.
/// </summary>
internal readonly struct PolicyJson(string name, JsonElement value)
{
    public string Name => name;

    public bool IsPresent => value.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null)
        && !(value.ValueKind == JsonValueKind.String && value.ValueEquals(""));

    public bool IsObject => value.ValueKind == JsonValueKind.Object;

    /// <summary>Also a number or boolean as text, because IAM does not tell them apart. Empty if absent.</summary>
    public string Text =>
        value.ValueKind is JsonValueKind.Object or JsonValueKind.Array ? throw Expected("a string") : value.ToString();

    public bool IsTrue => Text.Equals("true", StringComparison.OrdinalIgnoreCase);

    public IEnumerable<PolicyJson> Members => !IsPresent ? []
        : IsObject ? value.EnumerateObject().Select(static member => new PolicyJson(member.Name, member.Value))
        : throw Expected("a JSON object");

    /// <summary>A single value counts as a list of one.</summary>
    public List<PolicyJson> Items
    {
        get
        {
            var itemName = name;
            return !IsPresent ? []
                : value.ValueKind != JsonValueKind.Array ? [this]
                : [.. value.EnumerateArray().Select(item => new PolicyJson(itemName, item))];
        }
    }

    public List<string> Texts => Items.ConvertAll(static item => item.Text);

    public PolicyJson this[string member] => Members.LastOrDefault(one => one.Name == member, new(member, default));

    /// <summary>The empty string is an absent policy.</summary>
    public static PolicyJson Parse(string name, string json) =>
        json.Length == 0 ? new(name, default)
        : JsonText.Parse(json) is { ValueKind: JsonValueKind.Object } root ? new(name, root)
        : throw new FormatException($"{name} must be a JSON object.");

    /// <summary>Rejects every other member.</summary>
    public PolicyJson Only(params string[] names) =>
        Members.Select(static member => member.Name).Except(names).FirstOrDefault() is { } unknown
            ? throw new FormatException($"{name} does not support {PrintableText.Shorten(unknown)}.")
            : this;

    public int? Number(int min, int max) => !IsPresent ? null
        : int.TryParse(Text, out var number) && number >= min && number <= max ? number
        : throw Expected($"between {min} and {max}");

    public FormatException Expected(string what) => new($"{PrintableText.Shorten(name)} must be {what}.");
}
