using System.Text.Json;
using ClusterLog.Gateways;
using ClusterLog.Protocol.Text;

namespace ClusterLog.SchemaRegistry.Wire;

/// <summary>
/// A JSON object of a request. As at Confluent, a null field counts as absent and unknown fields are ignored.
/// </summary>
internal sealed class RequestJson(JsonElement element) : RequestFields(element)
{
    public const int DepthMax = 64;

    /// <summary>Holds the most references and the largest metadata. A schema's text is one token.</summary>
    public const int TokensMax = 100_000;

    /// <summary>Parses a body, which is valid only while <paramref name="read"/> runs.</summary>
    public static T Read<T>(ReadOnlyMemory<byte> body, Func<RequestJson, T> read)
    {
        try
        {
            var content = body.Span is [0xEF, 0xBB, 0xBF, ..] ? body[3..] : body;
            if (JsonText.Exceeds(content.Span, TokensMax))
            {
                throw new RegistryException(400, $"A body has at most {TokensMax} JSON tokens.");
            }

            using var document = JsonDocument.Parse(content, new() { MaxDepth = DepthMax });
            return read(ObjectOf(document.RootElement, "The body"));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // Strings are decoded when they are read, so invalid UTF-8 and lone surrogates fail only then.
            throw new RegistryException(400, $"The body is not valid JSON: {error.Message}");
        }
    }

    public int? Number(string name) => Parse<int>(name, "a whole number");

    /// <summary>The JSON text of an object; empty if the field is absent.</summary>
    public string RawObject(string name) => Find(name, JsonValueKind.Object, "an object")?.GetRawText() ?? "";

    public IEnumerable<RequestJson> Objects(string name) =>
        Items(name).Select(item => ObjectOf(item, $"Each item of '{name}'"));

    /// <summary>Fails if one of the fields asks for something. Clients also send them with empty values.</summary>
    public void Refuse(int code, string reason, params ReadOnlySpan<string> names)
    {
        foreach (var name in names)
        {
            if (Find(name) is { } value && !IsEmpty(value))
            {
                throw new RegistryException(code, $"'{name}' is not supported: {reason}");
            }
        }
    }

    protected override Exception InvalidField(string name, string expected) => WrongType($"'{name}'", expected);

    private static bool IsEmpty(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null or JsonValueKind.False => true,
        JsonValueKind.String => value.ValueEquals(""u8),
        JsonValueKind.Array => value.GetArrayLength() == 0,
        JsonValueKind.Object => value.EnumerateObject().All(static member => IsEmpty(member.Value)),
        _ => false,
    };

    private static RequestJson ObjectOf(JsonElement value, string what) =>
        value.ValueKind == JsonValueKind.Object ? new(value) : throw WrongType(what, "a JSON object");

    private static RegistryException WrongType(string what, string expected) => new(400, $"{what} must be {expected}.");
}
