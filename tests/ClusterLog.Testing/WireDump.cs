using System.Buffers;
using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace ClusterLog.Testing;

/// <summary>
/// Renders a value as JSON by its auto-properties and public fields, so that records with lists compare by content.
/// </summary>
public static class WireDump
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly JsonSerializerOptions Options =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <param name="value">The value.</param>
    /// <param name="substitute">Replaces parts whose state is private with something that shows it.</param>
    public static string Of(object? value, Func<object, object?>? substitute = null) =>
        ToNode(value, substitute)?.ToJsonString(Options) ?? "null";

    /// <summary>Whether a dump has every value of an earlier one. It may have more properties.</summary>
    public static bool Includes(string dump, string earlier) => Includes(JsonNode.Parse(dump), JsonNode.Parse(earlier));

    private static bool Includes(JsonNode? node, JsonNode? earlier) => (node, earlier) switch
    {
        (JsonObject now, JsonObject then) =>
            then.All(pair => now.TryGetPropertyValue(pair.Key, out var value) && Includes(value, pair.Value)),
        (JsonArray now, JsonArray then) => now.Count == then.Count && now.Zip(then, Includes).All(static same => same),
        _ => JsonNode.DeepEquals(node, earlier),
    };

    private static JsonNode? ToNode(object? value, Func<object, object?>? substitute)
    {
        value = value is not null && substitute is not null ? substitute(value) : value;
        return value switch
        {
            null => null,
            string text => text,
            bool flag => flag,
            Enum number => JsonNode.Parse(number.ToString("D")),
            byte[] bytes => Convert.ToHexString(bytes),
            ReadOnlyMemory<byte> bytes => Convert.ToHexString(bytes.Span),
            ReadOnlySequence<byte> bytes => Convert.ToHexString(bytes.ToArray()),
            double or float or Guid or TimeSpan => Convert.ToString(value, CultureInfo.InvariantCulture),
            IConvertible number => JsonNode.Parse(number.ToString(CultureInfo.InvariantCulture)),
            _ when value.GetType().GetProperty("IsDefault")?.GetValue(value) is true && value is IEnumerable => null,
            IDictionary map => new JsonArray([.. Pairs(map, substitute)]),
            IEnumerable items => new JsonArray([.. items.Cast<object?>().Select(item => ToNode(item, substitute))]),
            _ => Members(value, substitute),
        };
    }

    // Sorted, because the order of a hash table differs between processes.
    private static IEnumerable<JsonNode> Pairs(IDictionary map, Func<object, object?>? substitute) => map.Keys
        .Cast<object>()
        .Select(key => new JsonArray(ToNode(key, substitute), ToNode(map[key], substitute)))
        .OrderBy(static pair => pair.ToJsonString(), StringComparer.Ordinal);

    private static JsonObject Members(object value, Func<object, object?>? substitute)
    {
        var node = new JsonObject();
        if (value.GetType().BaseType is { IsAbstract: true } parent && parent != typeof(ValueType))
        {
            node["$type"] = value.GetType().Name;
        }

        for (var type = value.GetType(); type is not null; type = type.BaseType)
        {
            // The backing field of an auto-property is named <Name>k__BackingField.
            var isPair = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);
            foreach (var field in type.GetFields(Declared).Where(f => isPair || f.IsPublic || f.Name[0] == '<'))
            {
                node[field.Name.TrimStart('<').Split('>')[0]] = ToNode(field.GetValue(value), substitute);
            }
        }

        return node;
    }
}
