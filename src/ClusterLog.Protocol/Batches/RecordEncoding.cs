using System.Buffers;
using System.Text;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Batches;

/// <summary>Writes records as <see cref="RecordBatchReader"/> reads them.</summary>
internal static class RecordEncoding
{
    // Array header, timestamp delta, and the longest headers of key, value and map.
    private const int RecordOverheadBytesMax = 1 + 9 + 5 + 5 + 5;
    private const int RecordHeaderOverheadBytesMax = 5 + 5;

    /// <summary>The most bytes that a record can take.</summary>
    public static long BytesMaxOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ReadOnlySpan<RecordHeader> headers)
    {
        long size = RecordOverheadBytesMax + key.Length + (long)value.Length;
        foreach (var header in headers)
        {
            size += RecordHeaderOverheadBytesMax + Encoding.UTF8.GetByteCount(header.Key) + (header.Value?.Length ?? 0);
        }

        return size;
    }

    /// <summary>Writes one record.</summary>
    /// <param name="output">Where to.</param>
    /// <param name="timestampDelta">Its time in ms, relative to the batch's.</param>
    /// <param name="key">What it is about, or null.</param>
    /// <param name="value">Its content, or null.</param>
    /// <param name="headers">Its headers.</param>
    public static void Write(
        IBufferWriter<byte> output,
        long timestampDelta,
        ReadOnlyMemory<byte>? key,
        ReadOnlyMemory<byte>? value,
        ReadOnlySpan<RecordHeader> headers)
    {
        if (headers.IsEmpty && PlainRecord.TryWrite(output, timestampDelta, key, value))
        {
            return;
        }

        var writer = new WireWriter(output);
        writer.WriteArrayHeader(4);
        writer.Write(timestampDelta);
        WriteBytesOrNil(ref writer, key);
        WriteBytesOrNil(ref writer, value);
        WriteHeaders(ref writer, headers);
        writer.Flush();
    }

    private static void WriteBytesOrNil(ref WireWriter writer, ReadOnlyMemory<byte>? bytes)
    {
        if (bytes is { } value)
        {
            writer.WriteBinary(value.Span);
        }
        else
        {
            writer.WriteNil();
        }
    }

    private static void WriteHeaders(ref WireWriter writer, ReadOnlySpan<RecordHeader> headers)
    {
        if (headers.IsEmpty)
        {
            writer.WriteNil();
            return;
        }

        writer.WriteMapHeader(headers.Length);
        foreach (var header in headers)
        {
            writer.Write(header.Key);
            WriteBytesOrNil(ref writer, header.Value);
        }
    }
}
