using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using MessagePack;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// The form that most records have: four fields, no headers, key and value below 64 KiB. Reading and writing it directly
/// is faster than going through the general codec.
/// </summary>
/// <param name="TimestampDelta">Milliseconds after the base timestamp of its batch.</param>
/// <param name="Key">Where its key is.</param>
/// <param name="Value">Where its value is.</param>
internal readonly record struct PlainRecord(int TimestampDelta, PlainRecord.Field Key, PlainRecord.Field Value)
{
    private const byte FourFields = MessagePackCode.MinFixArray | 4;

    /// <summary>Its bytes, of which the last says that there are no headers.</summary>
    public int Size => Value.End + 1;

    /// <summary>Reads the first of these records; false where it has another form, or is not whole.</summary>
    public static bool TryRead(ReadOnlySpan<byte> records, out PlainRecord record)
    {
        var (timestampDelta, keyAt) = records switch
        {
            [FourFields, <= MessagePackCode.MaxFixInt and var delta, ..] => (delta, 2),
            [FourFields, MessagePackCode.UInt8, var delta, ..] => (delta, 3),
            [FourFields, MessagePackCode.UInt16, _, _, ..] => (BinaryPrimitives.ReadUInt16BigEndian(records[2..]), 4),
            _ => (0, records.Length),
        };
        var key = FieldAt(records, keyAt);
        record = new(timestampDelta, key, FieldAt(records, key.End));
        return record.Value.End < records.Length && records[record.Value.End] == MessagePackCode.Nil;
    }

    /// <summary>Writes a record without headers; false, with nothing written, if a field is too large for this form.</summary>
    public static bool TryWrite(IBufferWriter<byte> output, long timestampDelta, in ReadOnlyMemory<byte>? key, in ReadOnlyMemory<byte>? value)
    {
        const int OverheadBytesMax = 1 + 3 + 3 + 3 + 1;
        var (keyLength, valueLength) = (key?.Length ?? 0, value?.Length ?? 0);
        if (timestampDelta is < 0 or > ushort.MaxValue || Math.Max(keyLength, valueLength) > ushort.MaxValue)
        {
            return false;
        }

        var span = output.GetSpan(OverheadBytesMax + keyLength + valueLength);
        (span[0], span[1]) = (FourFields, (byte)timestampDelta);
        var at = timestampDelta <= MessagePackCode.MaxFixInt
            ? 2
            : 1 + WriteNumber(span[1..], (int)timestampDelta, MessagePackCode.UInt8, MessagePackCode.UInt16);
        at += WriteField(span[at..], key);
        at += WriteField(span[at..], value);
        span[at] = MessagePackCode.Nil;
        output.Advance(at + 1);
        return true;
    }

    private static int WriteField(Span<byte> span, in ReadOnlyMemory<byte>? field)
    {
        if (field is not { } bytes)
        {
            span[0] = MessagePackCode.Nil;
            return 1;
        }

        var header = WriteNumber(span, bytes.Length, MessagePackCode.Bin8, MessagePackCode.Bin16);
        bytes.Span.CopyTo(span[header..]);
        return header + bytes.Length;
    }

    private static int WriteNumber(Span<byte> span, int number, byte code8, byte code16)
    {
        if (number <= byte.MaxValue)
        {
            (span[0], span[1]) = (code8, (byte)number);
            return 2;
        }

        span[0] = code16;
        BinaryPrimitives.WriteUInt16BigEndian(span[1..], (ushort)number);
        return 3;
    }

    /// <summary>It ends at the end of all, or beyond, where there is none.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Field FieldAt(ReadOnlySpan<byte> records, int at) => records[Math.Min(at, records.Length)..] switch
    {
        [MessagePackCode.Nil, ..] => new(Start: -1, at + 1),
        [MessagePackCode.Bin8, var length, ..] => new(at + 2, at + 2 + length),
        [MessagePackCode.Bin16, _, _, ..] => new(at + 3, at + 3 + BinaryPrimitives.ReadUInt16BigEndian(records[(at + 1)..])),
        _ => new(Start: -1, records.Length),
    };

    /// <summary>Where a key or a value is, from the beginning of its record.</summary>
    /// <param name="Start">Of its bytes; negative where it is nil.</param>
    /// <param name="End">Where the next field begins.</param>
    public readonly record struct Field(int Start, int End)
    {
        /// <summary>Its bytes in the record, or null.</summary>
        public ReadOnlyMemory<byte>? Of(ReadOnlyMemory<byte> record) => Start < 0 ? default(ReadOnlyMemory<byte>?) : record[Start..End];
    }
}
