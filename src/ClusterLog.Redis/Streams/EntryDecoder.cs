using System.Buffers;
using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Streams;

/// <summary>
/// Writes a record as an entry; see <see cref="EntryEncoder"/>. Any producer can set the header, so a value that does
/// not fit its encoding appears as that of a foreign record: in the fields <c>key</c> and <c>value</c>, followed by
/// the headers.
/// </summary>
internal static class EntryDecoder
{
    /// <param name="reply">The reply.</param>
    /// <param name="id">The entry's id.</param>
    /// <param name="record">Null for an entry that was deleted.</param>
    public static void Entry(this RespWriter reply, RecordId id, ConsumedRecord? record)
    {
        var start = reply.Array(2).Id(id).Length;
        if (record is not { } found)
        {
            reply.NullArray();
            return;
        }

        var encoding = EncodingOf(found.Headers);
        var value = found.Value.GetValueOrDefault().Span;
        var isDecoded = encoding.SequenceEqual("json"u8)
            ? TryWriteJson(value, reply)
            : encoding.SequenceEqual("resp"u8) && TryWriteResp(value, reply);
        if (!isDecoded)
        {
            reply.Truncate(start);
            WriteForeign(found, reply);
        }
    }

    private static ReadOnlySpan<byte> EncodingOf(IReadOnlyList<RecordHeader> headers)
    {
        for (var i = 0; i < headers.Count; i++)
        {
            if (headers[i].Name == EntryEncoder.HeaderName)
            {
                return headers[i].Value.GetValueOrDefault().Span;
            }
        }

        return default;
    }

    private static void WriteForeign(in ConsumedRecord record, RespWriter reply)
    {
        // An entry has at least one field, so only a tombstone goes without a value.
        var (hasKey, hasValue) = (record.Key is not null, record.Value is not null || record.Key is null);
        reply.Array(2 * ((hasKey ? 1 : 0) + (hasValue ? 1 : 0) + record.Headers.Count));
        _ = hasKey ? reply.Bulk("key"u8).Bulk(record.Key.GetValueOrDefault().Span) : reply;
        _ = hasValue ? reply.Bulk("value"u8).Bulk(record.Value.GetValueOrDefault().Span) : reply;
        foreach (var header in record.Headers)
        {
            reply.Bulk($"header:{header.Name}").Bulk(header.Value.GetValueOrDefault().Span);
        }
    }

    /// <summary>A member that is not a string keeps its JSON text.</summary>
    private static bool TryWriteJson(ReadOnlySpan<byte> json, RespWriter reply)
    {
        try
        {
            var words = ReadJson(json, null);
            return words > 0 && ReadJson(json, reply.Array(words)) == words;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Returns the number of names and values; 0 unless it is an object.</summary>
    private static int ReadJson(ReadOnlySpan<byte> json, RespWriter? reply)
    {
        var reader = new Utf8JsonReader(json);
        var words = 0;
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
        {
            return 0;
        }

        for (; reader.Read() && reader.TokenType != JsonTokenType.EndObject; words++)
        {
            if (reader.TokenType is not (JsonTokenType.PropertyName or JsonTokenType.String))
            {
                var start = (int)reader.TokenStartIndex;
                reader.Skip();
                reply?.Bulk(json[start..(int)reader.BytesConsumed]);
            }
            else if (reader.ValueIsEscaped && reply is not null)
            {
                var text = ArrayPool<byte>.Shared.Rent(reader.ValueSpan.Length);
                reply.Bulk(text.AsSpan(0, reader.CopyString(text)));
                ArrayPool<byte>.Shared.Return(text);
            }
            else
            {
                reply?.Bulk(reader.ValueSpan);
            }
        }

        return reader.Read() ? 0 : words;
    }

    private static bool TryWriteResp(ReadOnlySpan<byte> resp, RespWriter reply)
    {
        var rest = resp;
        var words = ReadHeader(ref rest, '*');
        for (var word = 0; word < words; word++)
        {
            var length = ReadHeader(ref rest, '$');
            if (length < 0 || length > rest.Length || !rest[(int)length..].StartsWith("\r\n"u8))
            {
                return false;
            }

            rest = rest[((int)length + 2)..];
        }

        reply.Raw(resp);
        return words > 0 && words % 2 == 0 && rest.IsEmpty;
    }

    /// <summary>Returns -1 if the header is malformed.</summary>
    private static long ReadHeader(ref ReadOnlySpan<byte> rest, char type)
    {
        var end = rest.IndexOf("\r\n"u8);
        if (end < 1 || rest[0] != type || !Arguments.TryParse(rest[1..end], out var number))
        {
            return -1;
        }

        rest = rest[(end + 2)..];
        return number;
    }
}
