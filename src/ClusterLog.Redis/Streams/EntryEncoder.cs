using System.Buffers;
using System.Text.Unicode;
using ClusterLog.Client;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Streams;

/// <summary>Where an entry lies in the buffer that it was encoded into.</summary>
/// <param name="Headers">The header that names the encoding; null if the value is the entry's own.</param>
internal readonly record struct EncodedEntry(Range? Key, Range Value, RecordHeader[]? Headers)
{
    public ProducerRecord ToRecord(string topic, ReadOnlyMemory<byte> buffer) => new(topic, buffer[Value])
    {
        Key = Key is { } key ? buffer[key] : default(ReadOnlyMemory<byte>?),
        Headers = Headers,
    };
}

/// <summary>
/// Stores an entry's fields in a record. The fields <c>value</c>, or <c>key</c> and <c>value</c>, become the record's
/// own. Other fields become a JSON object if they are text, and a RESP array if not. A header tells which.
/// </summary>
internal static class EntryEncoder
{
    public const string HeaderName = "redis.fields";

    /// <summary>Escapes must not push an entry over the record limit.</summary>
    private const int JsonBytesMax = (16 << 20) + (512 << 10);

    private static readonly RecordHeader[] Json = [RecordHeader.Text(HeaderName, "json")];
    private static readonly RecordHeader[] Resp = [RecordHeader.Text(HeaderName, "resp")];

    private static readonly SearchValues<byte> Escaped =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(static code => (byte)code), .. "\"\\"u8]);

    /// <summary>Appends the fields and values from an index on to the buffer.</summary>
    public static EncodedEntry Encode(Arguments arguments, int first, RespWriter buffer)
    {
        var (start, words) = (buffer.Length, arguments.Count - first);
        var hasKey = words == 4 && arguments[first].SequenceEqual("key"u8);
        if ((words == 2 || hasKey) && arguments[arguments.Count - 2].SequenceEqual("value"u8))
        {
            var keyEnd = buffer.Raw(hasKey ? arguments[first + 1] : default).Length;
            return new(hasKey ? start..keyEnd : null, keyEnd..buffer.Raw(arguments[arguments.Count - 1]).Length, null);
        }

        if (TryWriteJson(arguments, first, buffer))
        {
            return new(null, start..buffer.Length, Json);
        }

        buffer.Truncate(start);
        buffer.Array(words);
        for (var at = first; at < arguments.Count; at++)
        {
            buffer.Bulk(arguments[at]);
        }

        return new(null, start..buffer.Length, Resp);
    }

    // Utf8JsonWriter would reserve six times the size of a large value, and escape emoji.
    private static bool TryWriteJson(Arguments arguments, int first, RespWriter buffer)
    {
        var end = buffer.Length + JsonBytesMax;
        for (var at = first; at < arguments.Count; at++)
        {
            var text = arguments[at];
            if (!Utf8.IsValid(text))
            {
                return false;
            }

            buffer.Raw(at == first ? "{\""u8 : (at - first) % 2 == 1 ? "\":\""u8 : "\",\""u8);
            for (int index; buffer.Length <= end && (index = text.IndexOfAny(Escaped)) >= 0; text = text[(index + 1)..])
            {
                WriteEscape(text[index], buffer.Raw(text[..index]));
            }

            if (buffer.Length + text.Length > end)
            {
                return false;
            }

            buffer.Raw(text);
        }

        buffer.Raw("\"}"u8);
        return true;
    }

    private static void WriteEscape(byte value, RespWriter buffer) =>
        _ = "\"\\\n\r\t"u8.IndexOf(value) is >= 0 and var at
            ? buffer.Raw([(byte)'\\', "\"\\nrt"u8[at]])
            : buffer.Raw("\\u00"u8).Raw([(byte)('0' + (value >> 4)), "0123456789abcdef"u8[value & 15]]);
}
