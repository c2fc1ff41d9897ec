using System.Text;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using ClusterLog.Client;

namespace ClusterLog.Web.Api;

/// <summary>A record in a response, with the fields of the CLI's JSON. Bytes that are not UTF-8 are in the Base64 fields.</summary>
internal sealed class RecordJson(ConsumedRecord source)
{
    /// <summary>A response takes no further record once it has this many bytes of keys, values and headers.</summary>
    public const int ResponseBytesMax = 2 << 20;

    public string Topic => source.Topic;

    public int Partition => source.Partition.Partition;

    public long Offset => source.Offset.Value;

    public DateTime Timestamp => source.Timestamp.UtcDateTime;

    public string? Key => TextOf(source.Key);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[]? KeyBase64 => BinaryOf(source.Key);

    public string? Value => TextOf(source.Value);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[]? ValueBase64 => BinaryOf(source.Value);

    public IEnumerable<HeaderJson> Headers => source.Headers.Select(static one => new HeaderJson(one.Name, TextOf(one.Value), BinaryOf(one.Value)));

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public byte Priority => source.Priority;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTime? DeliverAt => source.DeliverAt?.UtcDateTime;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RoutingKey => source.RoutingKey;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MessageId => source.MessageId;

    /// <summary>Adds records. True if it stopped at the limit or at <see cref="ResponseBytesMax"/>.</summary>
    public static async Task<bool> FillAsync(
        ApiCall call, List<RecordJson> taken, IAsyncEnumerable<ConsumedRecord> records, int limit)
    {
        var bytes = 0;
        await foreach (var record in records)
        {
            call.Memory.Hold(bytes += record.PayloadBytes);
            taken.Add(new(record));
            if (taken.Count == limit || bytes >= ResponseBytesMax)
            {
                return true;
            }
        }

        return false;
    }

    private static string? TextOf(ReadOnlyMemory<byte>? bytes) => bytes is { Span: var span } && Utf8.IsValid(span) ? Encoding.UTF8.GetString(span) : null;

    private static byte[]? BinaryOf(ReadOnlyMemory<byte>? bytes) => bytes is { Span: var span } && !Utf8.IsValid(span) ? span.ToArray() : null;

    internal sealed record HeaderJson(
        string Name, string? Value = null, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] byte[]? ValueBase64 = null);
}
