using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;
using ClusterLog.Web.Records;

namespace ClusterLog.Web.Api;

/// <summary>A record to produce. A string key or value is stored as UTF-8, and other JSON as written.</summary>
internal sealed record NewRecord(
    byte[]? KeyBase64 = null,
    byte[]? ValueBase64 = null,
    RecordJson.HeaderJson[]? Headers = null,
    int? Partition = null,
    string? Timestamp = null,
    string? DeliverAt = null,
    int? DelayMs = null,
    byte Priority = 0,
    string? RoutingKey = null,
    string? MessageId = null,
    string? Type = null)
{
    private const string ExpectedTime = "an ISO 8601 time in a string, such as \"2030-01-31T12:00:00Z\"";

    public JsonElement Key { get; init; }

    public JsonElement Value { get; init; }

    public ProducerRecord ToRecord(string topic, string path, bool encodesKey, bool encodesValue) => new(topic)
    {
        Key = encodesKey
            ? JsonOf(Key, KeyBase64, $"{path}.key")
            : BytesOf(TextOf(Key, path), KeyBase64, $"{path}.key"),
        Value = Value.ValueKind == JsonValueKind.Undefined && ValueBase64 is null
            ? throw new ArgumentException($"{path} needs value or valueBase64. A null value is a tombstone.")
            : encodesValue ? JsonOf(Value, ValueBase64, $"{path}.value")
            : BytesOf(TextOf(Value, path), ValueBase64, $"{path}.value"),
        Headers = TypeHeader.Add(ToHeaders(path), Type, $"{path}.type"),
        Partition = Partition is { } partition ? Require.Range(partition, 0, int.MaxValue, $"{path}.partition") : null,
        Timestamp = TimeOf(Timestamp, $"{path}.timestamp"),
        DeliverAt = TimeOf(DeliverAt, $"{path}.deliverAt"),
        DeliverAfter = DelayMs is { } delay ? TimeSpan.FromMilliseconds(Require.Range(delay, 0, int.MaxValue, $"{path}.delayMs")) : null,
        Priority = Priority,
        RoutingKey = RoutingKey,
        MessageId = MessageId,
    };

    /// <summary>What a field takes, if its type does not say so.</summary>
    public static string? Expected(string field) => field switch
    {
        "priority" => $"a whole number from 0 to {Protocol.Batches.DeliveryAttributes.PriorityMax}",
        "timestamp" or "deliverAt" => ExpectedTime,
        "headers" => "an array of objects, each with a name and a value or valueBase64",
        _ => null,
    };

    // A null array would convert to empty memory, not to null.
    public static ReadOnlyMemory<byte>? BytesOf(string? text, byte[]? binary, string name) => (text, binary) switch
    {
        (null, null) => default(ReadOnlyMemory<byte>?),
        (null, _) => binary,
        (_, null) => Encoding.UTF8.GetBytes(text),
        _ => throw new ArgumentException($"Give only one of {name} and {name}Base64."),
    };

    private RecordHeader[] ToHeaders(string path) => Array.ConvertAll(
        Require.Items(Headers ?? [], $"{path}.headers", min: 0),
        header => new RecordHeader(header.Name, BytesOf(header.Value, header.ValueBase64, $"{path}.headers[].value")));

    // For a schema, a string keeps its quotes.
    private static ReadOnlyMemory<byte>? JsonOf(JsonElement json, byte[]? binary, string name) =>
        binary is not null ? throw new ArgumentException($"{name}Base64 cannot be encoded. Give {name} as JSON.")
        : json.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null ? default(ReadOnlyMemory<byte>?)
        : JsonMarshal.GetRawUtf8Value(json).ToArray();

    public static DateTimeOffset? TimeOf(string? text, string name) => text is null ? null
        : TimeParser.TryParseAbsolute(text, out var time) ? time
        : throw new ArgumentException($"{name} must be {ExpectedTime}.");

    public static string? TextOf(JsonElement json, string path)
    {
        try
        {
            return json.ValueKind switch
            {
                JsonValueKind.Undefined or JsonValueKind.Null => null,
                JsonValueKind.String => json.GetString(),
                _ => json.GetRawText(),
            };
        }
        catch (InvalidOperationException)
        {
            throw new ArgumentException($"{path} has an unpaired surrogate. Send binary data in keyBase64 or valueBase64.");
        }
    }
}
