using System.Text;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Gateways.Responses;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;
using ClusterLog.Web.Records;

namespace ClusterLog.Web.Api;

/// <summary>A record in a response, with the fields of the CLI's JSON. Bytes that are not UTF-8 are in the Base64 fields.</summary>
internal sealed class RecordJson(DecodedRecord decoded)
{
    /// <summary>A response takes no further record once it has this many bytes of keys, values and headers.</summary>
    public const int ResponseBytesMax = 2 << 20;

    public string Topic => Source.Topic;

    public int Partition => Source.Partition.Partition;

    public long Offset => Source.Offset.Value;

    public DateTime Timestamp => Source.Timestamp.UtcDateTime;

    public TextPayload? Key => TextOf(Source.Key);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BinaryPayload? KeyBase64 => BinaryOf(Source.Key);

    public TextPayload? Value => TextOf(Source.Value);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BinaryPayload? ValueBase64 => BinaryOf(Source.Value);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TextPayload? Type => TextOf(TypeHeader.Read(Source));

    public IEnumerable<StoredHeader> Headers => Source.Headers.Select(static header =>
        new StoredHeader(new(Encoding.UTF8.GetBytes(header.Name)), TextOf(header.Value), BinaryOf(header.Value)));

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public byte Priority => Source.Priority;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTime? DeliverAt => Source.DeliverAt?.UtcDateTime;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RoutingKey => Source.RoutingKey;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MessageId => Source.MessageId;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RawJson? KeyJson => JsonOf(decoded.Key);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RecordSchema? KeySchema => SchemaOf(decoded.Key);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? KeyError => ErrorOf(decoded.Key);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RawJson? ValueJson => JsonOf(decoded.Value);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RecordSchema? ValueSchema => SchemaOf(decoded.Value);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ValueError => ErrorOf(decoded.Value);

    internal ConsumedRecord Source => decoded.Record;

    /// <summary>
    /// Adds records. True if it stopped at the limit, at <see cref="ResponseBytesMax"/> or for lack of memory.
    /// </summary>
    /// <exception cref="NoRoomException">Not even the first record has room.</exception>
    public static async Task<bool> FillAsync(
        ApiCall call, List<RecordJson> taken, IAsyncEnumerable<DecodedRecord> records, int limit)
    {
        var bytes = 0;
        try
        {
            await foreach (var record in records)
            {
                call.Memory.Take(record.TotalBytes);
                bytes += record.TotalBytes;
                taken.Add(new(record));
                if (taken.Count == limit || bytes >= ResponseBytesMax)
                {
                    return true;
                }
            }
        }
        catch (NoRoomException) when (taken.Count > 0)
        {
            // The next page starts with the record that had no room.
            return true;
        }

        return false;
    }

    private static RawJson? JsonOf(ConvertedPayload? result) =>
        result is { Error: ErrorCode.None } ? new(result.Data) : null;

    private static RecordSchema? SchemaOf(ConvertedPayload? result) => result is { SchemaId: > 0 }
        ? new(result.SchemaId, result.Subject, result.Version, SchemaWords.Of(result.Format), result.MessageName)
        : null;

    private static string? ErrorOf(ConvertedPayload? result) =>
        result is { Error: not ErrorCode.None } ? result.Message : null;

    private static TextPayload? TextOf(ReadOnlyMemory<byte>? payload) =>
        payload is { } bytes && Utf8.IsValid(bytes.Span) ? new(bytes) : null;

    private static BinaryPayload? BinaryOf(ReadOnlyMemory<byte>? payload) =>
        payload is { } bytes && !Utf8.IsValid(bytes.Span) ? new(bytes) : null;

    internal sealed record RecordSchema(
        int Id,
        string Subject,
        int Version,
        string Format,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Message = null);

    /// <summary>A header in a response. A <see cref="HeaderJson"/> is the same in a request.</summary>
    internal sealed record StoredHeader(
        TextPayload Name,
        TextPayload? Value = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] BinaryPayload? ValueBase64 = null);

    internal sealed record HeaderJson(
        string Name, string? Value = null, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] byte[]? ValueBase64 = null);
}
