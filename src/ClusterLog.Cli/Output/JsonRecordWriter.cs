using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>
/// A record as one JSON object on one line: partition, offset, timestamp, key, value and, if there are any, headers, priority,
/// deliverAt, expireAt, routingKey and messageId.
/// Bytes that are no UTF-8 stand under keyBase64 and valueBase64 instead, so that no reader has to guess.
/// </summary>
internal sealed class JsonRecordWriter : IRecordWriter
{
    private static readonly JsonWriterOptions Options = new()
    {
        // What JSON itself does not ask to be escaped stays readable; nothing here ends up in HTML.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
    };

    private readonly OutputBuffer _output;
    private readonly Utf8JsonWriter _json;

    /// <summary>Writes into the buffer.</summary>
    public JsonRecordWriter(OutputBuffer output)
    {
        _output = output;
        _json = new Utf8JsonWriter(output, Options);
    }

    /// <summary>If set, has the id of each record that is still to be written.</summary>
    public Queue<RecordId>? Ids { get; init; }

    /// <inheritdoc/>
    public void Write(in ConsumedRecord record) => Write(record, null, null);

    /// <summary>Adds fields for the decoded key and value. The other fields do not change.</summary>
    public void WriteDecoded(in DecodedRecord decoded) => Write(decoded.Record, decoded.Key, decoded.Value);

    /// <summary>Gives back what the JSON writer holds; the buffer is the caller's.</summary>
    public void Dispose() => _json.Dispose();

    private void Write(in ConsumedRecord record, ConvertedPayload? key, ConvertedPayload? value)
    {
        _json.Reset(_output);
        _json.WriteStartObject();
        if (Ids is not null)
        {
            _json.WriteString("id", Ids.Dequeue().ToString());
        }

        _json.WriteNumber("partition", record.Partition.Partition);
        _json.WriteNumber("offset", record.Offset.Value);
        _json.WriteString(
            "timestamp", record.Timestamp.UtcDateTime.ToString(RecordTime.Format, CultureInfo.InvariantCulture));
        WriteBytes("key", "keyBase64", record.Key);
        WriteBytes("value", "valueBase64", record.Value);
        WriteHeaders(record.Headers);
        WriteDelivery(record);
        WriteResult("key", key);
        WriteResult("value", value);
        _json.WriteEndObject();
        _json.Flush();
        _output.Write((byte)'\n');
    }

    private void WriteResult(string part, ConvertedPayload? result)
    {
        if (result is { Error: ErrorCode.None })
        {
            _json.WritePropertyName(part + "Json");
            _json.WriteRawValue(result.Data.Span, skipInputValidation: true);
        }
        else if (result is not null)
        {
            _json.WriteString(part + "Error", result.Message);
        }

        if (result is { SchemaId: > 0 })
        {
            _json.WriteStartObject(part + "Schema");
            _json.WriteNumber("id", result.SchemaId);
            _json.WriteString("subject", result.Subject);
            _json.WriteNumber("version", result.Version);
            _json.WriteString("format", SchemaWords.Of(result.Format));
            if (result.MessageName is { } message)
            {
                _json.WriteString("message", message);
            }

            _json.WriteEndObject();
        }
    }

    private void WriteHeaders(IReadOnlyList<RecordHeader> headers)
    {
        if (headers.Count == 0)
        {
            return;
        }

        _json.WriteStartArray("headers");
        foreach (var header in headers)
        {
            _json.WriteStartObject();
            _json.WriteString("name", header.Name);
            WriteBytes("value", "valueBase64", header.Value);
            _json.WriteEndObject();
        }

        _json.WriteEndArray();
    }

    private void WriteDelivery(in ConsumedRecord record)
    {
        if (record.Priority > 0)
        {
            _json.WriteNumber("priority", record.Priority);
        }

        if (record.DeliverAt is { } deliverAt)
        {
            _json.WriteString("deliverAt", deliverAt.UtcDateTime.ToString(RecordTime.Format, CultureInfo.InvariantCulture));
        }

        if (record.ExpireAt is { } expireAt)
        {
            _json.WriteString("expireAt", expireAt.UtcDateTime.ToString(RecordTime.Format, CultureInfo.InvariantCulture));
        }

        if (record.RoutingKey is { } routingKey)
        {
            _json.WriteString("routingKey", routingKey);
        }

        if (record.MessageId is { } messageId)
        {
            _json.WriteString("messageId", messageId);
        }
    }

    private void WriteBytes(string textName, string base64Name, ReadOnlyMemory<byte>? bytes)
    {
        switch (bytes)
        {
            case null:
                _json.WriteNull(textName);
                break;
            case { } text when Utf8.IsValid(text.Span):
                _json.WriteString(textName, text.Span);
                break;
            case { } binary:
                _json.WriteBase64String(base64Name, binary.Span);
                break;
        }
    }
}
