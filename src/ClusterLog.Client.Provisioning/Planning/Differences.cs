using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Text;
using Pairs = System.Collections.Generic.IEnumerable<System.Collections.Generic.KeyValuePair<string, string>>;

namespace ClusterLog.Client.Provisioning.Planning;

/// <summary>Compares and combines settings and attributes. Pure.</summary>
internal static class Differences
{
    /// <summary>What a setting is called that brokers list only while it is set.</summary>
    private const string Unlisted = "default";

    public static List<PropertyChange> OfSettings(PreviewChangeResponse preview) =>
        OfSettings(preview.Current, preview.Result);

    public static List<PropertyChange> OfSettings(Pairs before, Pairs after)
    {
        var (old, now) = (before.ToDictionary(), after.ToDictionary());
        return
        [
            .. from name in now.Keys.Union(old.Keys)
               let change = new PropertyChange(
                   name, old.GetValueOrDefault(name, Unlisted), now.GetValueOrDefault(name, Unlisted))
               where change.From != change.To
               select change,
        ];
    }

    /// <summary>The declared attributes that differ from the stored ones or their defaults.</summary>
    public static List<PropertyChange> OfAttributes(
        IReadOnlyDictionary<string, string> stored, Pairs declared, IReadOnlyDictionary<string, AwsAttribute> table) =>
    [
        .. from one in declared
           let old = stored.GetValueOrDefault(one.Key) ?? table.GetValueOrDefault(one.Key)?.Default ?? string.Empty
           where old != one.Value && !AreSameJson(old, one.Value)
           select new PropertyChange(one.Key, old.Length == 0 ? null : old, one.Value),
    ];

    public static IEnumerable<PropertyChange> OfTags(IReadOnlyDictionary<string, string> stored, Pairs declared) =>
        from one in declared
        where stored.GetValueOrDefault(one.Key) != one.Value
        select new PropertyChange($"tag {one.Key}", stored.GetValueOrDefault(one.Key), one.Value);

    public static IEnumerable<PropertyChange> OfNew(Pairs values, string prefix = "") =>
        values.Select(one => new PropertyChange(prefix + one.Key, null, one.Value));

    public static IEnumerable<PropertyChange> OfNew(IReadOnlyDictionary<string, JsonNode?> arguments) =>
        arguments.Select(static one => new PropertyChange(one.Key, null, one.Value?.ToJsonString() ?? "null"));

    /// <summary>The values of both. The second wins.</summary>
    public static Dictionary<string, string> Merge(Pairs? under, Pairs over) =>
        over.UnionBy(under ?? [], static one => one.Key).ToDictionary();

    private static bool AreSameJson(string one, string other) =>
        JsonText.Parse(one) is { ValueKind: JsonValueKind.Object } a
        && JsonText.Parse(other) is { ValueKind: JsonValueKind.Object } b
        && JsonElement.DeepEquals(a, b);
}
