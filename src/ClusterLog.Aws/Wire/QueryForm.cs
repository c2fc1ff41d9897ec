using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;

namespace ClusterLog.Aws.Wire;

/// <summary>Converts the query protocol's <c>Attribute.1.Name=a&amp;Attribute.1.Value=b</c> to the JSON protocol's <c>{"Attributes":{"a":"b"}}</c>.</summary>
internal sealed class QueryForm
{
    private const int FieldsMax = 1024;
    private const int DepthMax = 10;

    /// <summary>Twice the largest message. Escaping text for JSON takes up to 30 bytes per character.</summary>
    private const int CharactersMax = 2 << 20;

    private readonly Dictionary<string, QueryForm> _children = [];
    private string? _text;

    private bool IsList => _children.Count > 0 && _children.Keys.All(static key => key.Length is > 0 and < 6 && key.All(char.IsAsciiDigit));

    /// <summary>Adds the fields of a form or query string.</summary>
    public static void Decode(ReadOnlySpan<byte> form, Dictionary<string, string> fields)
    {
        foreach (var range in form.Split((byte)'&'))
        {
            var field = form[range];
            var split = field.IndexOf((byte)'=');
            if (!field.IsEmpty && (fields.Count == FieldsMax || !fields.TryAdd(Unescape(split < 0 ? field : field[..split]), split < 0 ? "" : Unescape(field[(split + 1)..]))))
            {
                throw Malformed($"A parameter is repeated, or there are more than {FieldsMax}.");
            }
        }
    }

    public static JsonElement ToJson(IEnumerable<KeyValuePair<string, string>> fields)
    {
        var root = new QueryForm();
        var characters = 0;
        foreach (var (path, text) in fields)
        {
            characters += path.Length + text.Length;
            if (characters > CharactersMax)
            {
                throw AwsException.Invalid($"The parameters must be shorter than {CharactersMax} characters in all.");
            }

            var node = root;
            foreach (var name in path.Split('.', DepthMax))
            {
                node = node._children.TryGetValue(name, out var child) ? child : node._children[name] = new();
            }

            node._text = text;
        }

        return JsonSerializer.SerializeToElement(root.Convert(""));
    }

    private static string Unescape(ReadOnlySpan<byte> escaped)
    {
        var bytes = WebUtility.UrlDecodeToBytes(escaped.ToArray(), 0, escaped.Length);
        return Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : throw Malformed("A parameter is not UTF-8.");
    }

    private static AwsException Malformed(string message) => new("MalformedQueryString", message);

    private static bool IsMap(string name) => name is "entry" or "Attribute" or "MessageAttribute" or "MessageSystemAttribute" or "Tag";

    private static JsonObject ObjectOf(IEnumerable<(string Name, JsonNode Value)> members)
    {
        var result = new JsonObject();
        return members.All(member => result.TryAdd(member.Name, member.Value)) ? result : throw Malformed("A name is repeated.");
    }

    private JsonNode Convert(string name)
    {
        if (_text is not null)
        {
            return _children.Count == 0 ? JsonValue.Create(_text) : throw Malformed($"{name} has both a value and members.");
        }

        if (IsList || IsMap(name))
        {
            // A single map entry may come without an index.
            var items = IsList ? _children.OrderBy(static child => int.Parse(child.Key, CultureInfo.InvariantCulture)).Select(static child => child.Value) : [this];
            return IsMap(name) ? ObjectOf(items.Select(static item => item.ToEntry())) : new JsonArray([.. items.Select(static item => item.Convert(""))]);
        }

        // SNS wraps collections in "member" or "entry". SQS repeats the singular name.
        return _children.Count == 1 && _children.First() is { Key: "member" or "entry" } wrapper
            ? wrapper.Value.Convert(wrapper.Key)
            : ObjectOf(_children.Select(static child => (child.Value.JsonName(child.Key), child.Value.Convert(child.Key))));
    }

    private string JsonName(string name) =>
        name.EndsWith("BatchRequestEntry", StringComparison.Ordinal) ? "Entries" : (IsList || IsMap(name)) && !name.EndsWith('s') ? name + "s" : name;

    private (string, JsonNode) ToEntry() =>
        (Child("Name") ?? Child("Key") ?? Child("key"))?._text is { } key && (Child("Value") ?? Child("value")) is var value && _children.Count == (value is null ? 1 : 2)
            ? (key, value?.Convert("") ?? JsonValue.Create(""))
            : throw Malformed("A map entry must consist of a name and a value.");

    private QueryForm? Child(string name) => _children.GetValueOrDefault(name);
}
