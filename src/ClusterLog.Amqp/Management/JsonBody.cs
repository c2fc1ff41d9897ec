using System.Text.Json;
using System.Text.Unicode;
using ClusterLog.Amqp.Model;
using ClusterLog.Gateways;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Amqp.Management;

/// <summary>A JSON object in a request. A field of the wrong type is a bad request.</summary>
internal sealed class JsonBody(JsonElement element) : RequestFields(element)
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

    public string RequiredText(string name) => Text(name) ?? throw Missing(name);

    public bool Flag(string name, bool fallback) => Flag(name) ?? fallback;

    public long? Integer(string name) => Parse<long>(name, "an integer");

    /// <summary>Empty if absent. Erlang tools write an empty object as <c>[]</c>.</summary>
    public JsonBody Child(string name) =>
        Find(name) is not { } value || (value.ValueKind == JsonValueKind.Array && value.GetArrayLength() == 0)
            ? Empty
            : Of($"'{name}'", value);

    public FieldTable Table(string name) => FieldJson.ToTable(Child(name).Element);

    /// <summary>The items of an array of objects; none if it is absent.</summary>
    public IEnumerable<JsonBody> Objects(string name) =>
        [.. Items(name).Select(item => Of($"each item of '{name}'", item))];

    public static ManagementException Missing(string name) => ManagementException.BadRequest($"'{name}' is missing");

    public static ManagementException Invalid(string name, string expected) =>
        ManagementException.BadRequest($"'{name}' must be {expected}");

    protected override Exception InvalidField(string name, string expected) => Invalid(name, expected);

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
