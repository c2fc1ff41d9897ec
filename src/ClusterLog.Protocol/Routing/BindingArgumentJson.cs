using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// Converts a binding's argument to and from JSON without loss. A value that plain JSON would change is written as
/// <c>{"type": "f", "base64": "P8AAAA=="}</c>.
/// </summary>
internal static class BindingArgumentJson
{
    /// <summary>JavaScript and jq round larger integers.</summary>
    private const long ExactMax = (1L << 53) - 1;

    public static JsonNode? Write(BindingArgument argument)
    {
        var bytes = argument.Bytes.Span;
        JsonNode? plain = argument.Type switch
        {
            'S' => JsonValue.Create(Encoding.UTF8.GetString(bytes)),
            't' => JsonValue.Create(bytes[0] != 0),
            'l' when BinaryPrimitives.ReadInt64BigEndian(bytes) is >= -ExactMax and <= ExactMax and var integer =>
                JsonValue.Create(integer),
            'd' when BinaryPrimitives.ReadDoubleBigEndian(bytes) is var real && double.IsFinite(real) =>
                JsonValue.Create(real),
            _ => null,
        };
        var reread = Read(argument.Name, plain);
        return reread.Type == argument.Type && reread.Bytes.Span.SequenceEqual(bytes)
            ? plain
            : new JsonObject { ["type"] = $"{argument.Type}", ["base64"] = Convert.ToBase64String(bytes) };
    }

    /// <exception cref="ArgumentException">The value has no AMQP type.</exception>
    public static BindingArgument Read(string name, JsonNode? value)
    {
        try
        {
            var json = JsonElement.Parse(value?.ToJsonString() ?? "null");
            return json.ValueKind switch
            {
                JsonValueKind.Null => new(name, 'V', default),
                JsonValueKind.String => new(name, 'S', Encoding.UTF8.GetBytes(json.GetString()!)),
                JsonValueKind.False => new(name, 't', new byte[] { 0 }),
                JsonValueKind.True => new(name, 't', new byte[] { 1 }),
                JsonValueKind.Number => ReadNumber(name, json),
                _ => ReadEncoded(name, json),
            };
        }
        catch (Exception error) when (error is FormatException or InvalidOperationException or KeyNotFoundException)
        {
            throw new ArgumentException(
                $"The argument '{PrintableText.Shorten(name)}' must be a string, a 64-bit number, a boolean, null, "
                + "or an object with an AMQP field 'type' and a 'base64' value of that type.",
                error);
        }
    }

    private static BindingArgument ReadNumber(string name, JsonElement json)
    {
        var bytes = new byte[sizeof(long)];
        if (!json.GetRawText().AsSpan().ContainsAny(".eE"))
        {
            BinaryPrimitives.WriteInt64BigEndian(bytes, json.GetInt64());
            return new(name, 'l', bytes);
        }

        BinaryPrimitives.WriteDoubleBigEndian(bytes, json.GetDouble());
        return double.IsFinite(json.GetDouble()) ? new(name, 'd', bytes) : throw new FormatException();
    }

    private static BindingArgument ReadEncoded(string name, JsonElement json)
    {
        var bytes = json.GetProperty("base64").GetBytesFromBase64();
        return json.GetPropertyCount() == 2
            && json.GetProperty("type").GetString() is [var type]
            && (BindingArgument.SizeOf(type) ?? bytes.Length) == bytes.Length
                ? new(name, type, bytes)
                : throw new FormatException();
    }
}
