using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;

namespace ClusterLog.Amqp.Management;

/// <summary>Converts messages to and from the management API's JSON.</summary>
internal static class MessageJson
{
    private static readonly (Property Property, string Name)[] Properties =
    [
        .. from property in Enum.GetValues<Property>()
           where property != Property.Headers
           select (property, JsonNamingPolicy.SnakeCaseLower.ConvertName(property.ToString())),
    ];

    public static string[] PropertyNames { get; } = [.. Properties.Select(static one => one.Name)];

    /// <summary>As in RabbitMQ, unknown properties are ignored.</summary>
    public static Message Read(string exchange, JsonBody body)
    {
        var properties = body.Child("properties");
        var key = ManagementRoute.RequireShort("routing_key", body.RequiredText("routing_key"));
        var message = new Message(exchange, key)
        {
            Headers = properties.Find("headers") is null ? null : properties.Table("headers"),
            Body = ReadPayload(body),
        };
        ReadProperties(properties, message);
        return message;
    }

    public static void ReadProperties(JsonBody properties, Message message)
    {
        foreach (var (property, name) in Properties.Where(one => properties.Find(one.Name) is not null))
        {
            message[property] = Message.TypeOf(property) switch
            {
                'S' => Field.Of(ManagementRoute.RequireShort(name, properties.RequiredText(name))),
                'B' when properties.Integer(name) is not (>= 0 and <= byte.MaxValue) =>
                    throw JsonBody.Invalid(name, $"from 0 to {byte.MaxValue}"),
                var type => Field.Of(properties.Integer(name)!.Value, type),
            };
        }
    }

    /// <param name="message">The message.</param>
    /// <param name="prefersText">Whether a payload that is valid UTF-8 is written as text instead of base64.</param>
    /// <param name="bytesMax">Where the payload is truncated.</param>
    public static JsonObject Write(Message message, bool prefersText, long bytesMax)
    {
        var properties = new JsonObject(
            from one in Properties
            where message[one.Property].Type != default
            select KeyValuePair.Create(one.Name, FieldJson.ToJson(message[one.Property])));
        if (message.Headers is { } headers)
        {
            properties["headers"] = FieldJson.ToJson(headers);
        }

        var payload = message.Body.Span[..(int)Math.Min(bytesMax, message.Body.Length)];
        var isText = prefersText && Utf8.IsValid(payload);
        return new()
        {
            ["payload_bytes"] = message.Body.Length,
            ["exchange"] = message.Exchange,
            ["routing_key"] = message.RoutingKey,
            ["properties"] = properties,
            ["payload"] = isText ? Encoding.UTF8.GetString(payload) : Convert.ToBase64String(payload),
            ["payload_encoding"] = isText ? "string" : "base64",
        };
    }

    private static byte[] ReadPayload(JsonBody body) => body.RequiredText("payload_encoding") switch
    {
        "string" => Encoding.UTF8.GetBytes(body.RequiredText("payload")),
        "base64" => body.Find("payload") is { ValueKind: JsonValueKind.String } payload
            && payload.TryGetBytesFromBase64(out var bytes) ? bytes : throw JsonBody.Invalid("payload", "base64"),
        _ => throw JsonBody.Invalid("payload_encoding", "string or base64"),
    };
}
