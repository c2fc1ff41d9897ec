using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using ClusterLog.Client;

namespace ClusterLog.Cli.Records;

/// <summary>
/// Reads the records that <see cref="Output.JsonRecordWriter"/> writes. Unknown and repeated fields are errors, because
/// ignoring them would drop data.
/// </summary>
/// <param name="objects">The input.</param>
/// <param name="template">Defaults for fields that an object lacks. Its partition, if any, is used for every record.</param>
/// <param name="partitionCount">The number of partitions of the target topic.</param>
/// <param name="keepPartitions">Whether every record goes to the partition that its object names.</param>
internal sealed class JsonRecordReader(JsonObjectReader objects, ProducerRecord template, int partitionCount, bool keepPartitions)
    : IRecordReader
{
    private const int PriorityMax = 31;
    private const int LabelBytesMax = 255;

    private static readonly string[] RecordFields =
    [
        "key", "keyBase64", "value", "valueBase64", "headers", "timestamp", "partition", "priority", "deliverAt", "expireAt",
        "type", "routingKey", "messageId", "offset", "topic",
        "keyJson", "keySchema", "keyError", "valueJson", "valueSchema", "valueError",
    ];

    private static readonly string[] HeaderFields = ["name", "key", "value", "valueBase64"];

    /// <summary>Whether keys are read as JSON, for a schema to encode.</summary>
    public bool EncodesKeys { get; init; }

    /// <summary>Whether values are read as JSON, for a schema to encode.</summary>
    public bool EncodesValues { get; init; }

    /// <inheritdoc/>
    public long Line => objects.Line;

    /// <inheritdoc/>
    public (string? Key, string? Value) Messages { get; private set; }

    /// <inheritdoc/>
    public bool TryRead(out ProducerRecord record, out int bytes)
    {
        using var document = objects.Read();
        record = document is null ? default : ToRecord(document.RootElement);
        bytes = (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0);
        return document is not null;
    }

    /// <inheritdoc/>
    public ValueTask<bool> FillAsync(CancellationToken cancellationToken) => objects.FillAsync(cancellationToken);

    private ProducerRecord ToRecord(JsonElement json)
    {
        CheckFields(json, RecordFields);
        if (!json.TryGetProperty("value", out _) && !json.TryGetProperty("valueJson", out _)
            && json.Field("valueBase64") is null)
        {
            throw new FormatException("the field 'value' is missing. For a tombstone, write \"value\": null");
        }

        Messages = (MessageOf(json, "keySchema"), MessageOf(json, "valueSchema"));
        var (deliverAt, expireAt) = (json.Time("deliverAt"), json.Time("expireAt"));
        var record = template with
        {
            Key = Payload(json, "key", "keyBase64", "keyJson", EncodesKeys) ?? template.Key,
            Value = Payload(json, "value", "valueBase64", "valueJson", EncodesValues),
            Headers = Headers(json),
            Timestamp = json.Time("timestamp"),
            Priority = (byte)(json.Integer("priority", PriorityMax) ?? template.Priority),
            DeliverAt = deliverAt,
            DeliverAfter = deliverAt is null ? template.DeliverAfter : null,
            ExpireAt = expireAt,
            ExpireAfter = expireAt is null ? template.ExpireAfter : null,
            RoutingKey = Label(json, "routingKey") ?? template.RoutingKey,
            MessageId = Label(json, "messageId") ?? template.MessageId,
        };
        return record with { Partition = template.Partition ?? (int?)Partition(json, record) };
    }

    private static string? MessageOf(JsonElement json, string name) =>
        json.Field(name) is { ValueKind: JsonValueKind.Object } schema ? schema.Text("message") : null;

    private long? Partition(JsonElement json, in ProducerRecord record)
    {
        if (keepPartitions)
        {
            return json.Integer("partition", partitionCount - 1) ?? throw JsonFields.Missing("partition");
        }

        // Keys and ids must be hashed for the target topic, or `get` and deduplication would look in the wrong partition.
        // Other records of one source partition stay together, which keeps their order.
        return record is { Key: null, MessageId: null } ? json.Integer("partition", int.MaxValue) % partitionCount : null;
    }

    private IReadOnlyList<RecordHeader>? Headers(JsonElement json)
    {
        var own = OwnHeaders(json);
        if (json.Text("type") is { } type)
        {
            own = WithType(own, type);
        }

        if (own is null)
        {
            return template.Headers;
        }

        var defaults = template.Headers?.ExceptBy(own.Select(header => header.Name), header => header.Name);
        return [.. own, .. defaults ?? []];
    }

    private static List<RecordHeader>? OwnHeaders(JsonElement json)
    {
        if (json.Field("headers") is not { } field)
        {
            return null;
        }

        if (field.ValueKind != JsonValueKind.Array || field.EnumerateArray().Any(item => item.ValueKind != JsonValueKind.Object))
        {
            throw json.Invalid("headers", """an array such as [{"name": "a", "value": "1"}]""");
        }

        return [.. field.EnumerateArray().Select(Header)];
    }

    private static List<RecordHeader> WithType(List<RecordHeader>? headers, string type)
    {
        if (type.Length == 0)
        {
            throw new FormatException("the field 'type' must not be empty");
        }

        if (headers is null || !TypeHeader.IsIn(headers))
        {
            return TypeHeader.Set(headers, type);
        }

        // Preferring one would silently drop the other.
        if (TypeHeader.Read(headers) != type)
        {
            throw new FormatException(
                $"the field 'type' and the header '{MessageTypes.Header}' differ. Remove one of them");
        }

        return headers;
    }

    private static RecordHeader Header(JsonElement json)
    {
        CheckFields(json, HeaderFields);
        return new(json.Text("name") ?? json.Text("key") ?? throw JsonFields.Missing("name"), Bytes(json, "value", "valueBase64"));
    }

    private static void CheckFields(JsonElement json, string[] known)
    {
        Span<bool> seen = stackalloc bool[known.Length];
        foreach (var field in json.EnumerateObject())
        {
            var name = JsonFields.NameOf(field);
            var index = Array.IndexOf(known, name);
            if (index < 0)
            {
                throw new FormatException(
                    $"unknown field '{JsonFields.Shorten(name)}'; the fields are {string.Join(", ", known)}. "
                    + "To send each line of JSON as a value, use --format text");
            }

            if (seen[index])
            {
                throw new FormatException($"the field '{name}' appears twice");
            }

            seen[index] = true;
        }
    }

    private static ReadOnlyMemory<byte>? Payload(
        JsonElement json, string name, string base64Name, string jsonName, bool isEncoded)
    {
        var isDecoded = json.TryGetProperty(jsonName, out var field);
        if (!isEncoded)
        {
            // Sending the stored bytes instead would silently drop an edit.
            return isDecoded
                ? throw new FormatException($"the field '{jsonName}' needs a schema. Add --{name}-subject")
                : Bytes(json, name, base64Name);
        }

        if (!isDecoded && json.Field(base64Name) is not null)
        {
            throw new FormatException($"the field '{base64Name}' cannot be encoded. Give '{name}' as JSON");
        }

        if ((isDecoded ? field : json.Field(name)) is not { } content)
        {
            return null;
        }

        return JsonMarshal.GetRawUtf8Value(content).ToArray();
    }

    // Separate returns: in a conditional expression with an array, null would become empty memory.
    private static ReadOnlyMemory<byte>? Bytes(JsonElement json, string name, string base64Name)
    {
        if (json.Text(base64Name) is { } base64)
        {
            if (json.Field(name) is not null)
            {
                throw new FormatException($"give either '{name}' or '{base64Name}', not both");
            }

            var bytes = new byte[base64.Length / 4 * 3];
            return Convert.TryFromBase64String(base64, bytes, out var count)
                ? new ReadOnlyMemory<byte>(bytes, 0, count)
                : throw json.Invalid(base64Name, "Base64");
        }

        if (json.Field(name) is not { } field)
        {
            return null;
        }

        return field.ValueKind == JsonValueKind.String
            ? Encoding.UTF8.GetBytes(json.Text(name)!)
            : JsonMarshal.GetRawUtf8Value(field).ToArray();
    }

    private static string? Label(JsonElement json, string name)
    {
        var text = json.Text(name);
        return text is null || Encoding.UTF8.GetByteCount(text) is > 0 and <= LabelBytesMax
            ? text
            : throw json.Invalid(name, $"1 to {LabelBytesMax} bytes long");
    }
}
