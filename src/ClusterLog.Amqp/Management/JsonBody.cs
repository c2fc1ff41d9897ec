using System.Globalization;
using System.Text.Json;
using System.Text.Unicode;
using ClusterLog.Amqp.Model;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Amqp.Management;

/// <summary>
/// A JSON object in a request. A field of the wrong type is a bad request, and null counts as absent. As in RabbitMQ,
/// booleans and integers may be strings, which is how rabbitmqadmin sends them.
/// </summary>
internal readonly record struct JsonBody(JsonElement Element)
{
    /// <summary>More than a table has that fits an AMQP frame.</summary>
    public const int TokensMax = 150_000;

    private static readonly JsonBody Empty = new(JsonElement.Parse("{}"));

    /// <summary>Tables in a body then stay within AMQP's nesting limit.</summary>
    private static readonly JsonDocumentOptions Options = new() { MaxDepth = 32 };

    public static JsonBody Parse(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            var json = bytes.Span.StartsWith("\uFEFF"u8) ? bytes.Span[3..] : bytes.Span;
            if (JsonText.Exceeds(json, TokensMax))
            {
                throw ManagementException.BadRequest($"a body has at most {TokensMax} JSON tokens");
            }

            RequireUnicode(json);
            return json.IsEmpty ? Empty : Of("the body", JsonElement.Parse(json, Options));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw ManagementException.BadRequest("not_json");
        }
    }

    public JsonElement? Find(string name) =>
        Element.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    public string? Text(string name) => Find(name) switch
    {
        null => null,
        { ValueKind: JsonValueKind.String } value => value.GetString(),
        _ => throw Invalid(name, "a string"),
    };

    public string RequiredText(string name) => Text(name) ?? throw Missing(name);

    public bool Flag(string name, bool fallback) => Find(name) is not { } value ? fallback
        : bool.TryParse(value.ToString(), out var flag) ? flag
        : throw Invalid(name, "true or false");

    public long? Integer(string name) => Find(name) is not { } value ? null
        : long.TryParse(value.ToString(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Invalid(name, "an integer");

    /// <summary>Empty if absent. Erlang tools write an empty object as <c>[]</c>.</summary>
    public JsonBody Child(string name) =>
        Find(name) is not { } value || (value.ValueKind == JsonValueKind.Array && value.GetArrayLength() == 0)
            ? Empty
            : Of($"'{name}'", value);

    public FieldTable Table(string name) => FieldJson.ToTable(Child(name).Element);

    /// <summary>The items of an array of objects; none if it is absent.</summary>
    public IEnumerable<JsonBody> Objects(string name) => Find(name) switch
    {
        null => [],
        { ValueKind: JsonValueKind.Array } array =>
            [.. array.EnumerateArray().Select(item => Of($"each item of '{name}'", item))],
        _ => throw Invalid(name, "an array"),
    };

    public static ManagementException Missing(string name) => ManagementException.BadRequest($"'{name}' is missing");

    public static ManagementException Invalid(string name, string expected) =>
        ManagementException.BadRequest($"'{name}' must be {expected}");

    private static JsonBody Of(string what, JsonElement value) => value.ValueKind == JsonValueKind.Object
        ? new(value)
        : throw ManagementException.BadRequest($"{what} must be a JSON object");

    /// <summary>The parser accepts invalid UTF-8 and lone surrogates, and fails only when they are read.</summary>
    private static void RequireUnicode(ReadOnlySpan<byte> json)
    {
        for (var reader = new Utf8JsonReader(json); !json.IsEmpty && reader.Read();)
        {
            if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName
                && (reader.ValueIsEscaped || !Utf8.IsValid(reader.ValueSpan)))
            {
                reader.GetString();
            }
        }
    }
}
