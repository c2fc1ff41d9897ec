using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;
using MessagePack;
using Field = ClusterLog.Protocol.Batches.PlainRecord.Field;

namespace ClusterLog.Protocol.Batches;

/// <summary>One record in Kafka's encoding. Positions count from the start of the record.</summary>
/// <remarks>
/// Numbers are zigzag varints, and a length of -1 means null.
/// <code>
/// length of the rest, attributes (one byte, 0), timestampDelta, offsetDelta, key, value, header count, headers
/// key, value, and the name and value of each header:  length, bytes
/// </code>
/// </remarks>
internal struct KafkaRecord
{
    /// <summary>The size of the smallest record.</summary>
    public const int BytesMin = 7;

    private const int IntBytesMax = 5;
    private const int LongBytesMax = 10;

    private int _headerCount;
    private int _headersAt;

    /// <summary>The size in Kafka's encoding.</summary>
    public int Size { get; private set; }

    /// <summary>The size in the native encoding. With append time it is at most one byte more.</summary>
    public int NativeBytes { get; private set; }

    public long TimestampDelta { get; private set; }

    public long OffsetDelta { get; private set; }

    public Field Key { get; private set; }

    public Field Value { get; private set; }

    /// <summary>Whether the name of a header starts with <c>clusterlog.</c>, so that brokers may act on it.</summary>
    public bool HasBrokerHeader { get; private set; }

    /// <summary>Checks and reads the first of these records, without allocating. False if it is malformed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> records, out KafkaRecord record)
    {
        record = default;
        var cursor = new Cursor(records, 0);
        var length = cursor.ReadVarint(IntBytesMax);
        if (length < BytesMin - 1 || length > records.Length - cursor.Position || records[cursor.Position] != 0)
        {
            return false;
        }

        var bytes = records[..(cursor.Position + (int)length)];
        cursor = new Cursor(bytes, cursor.Position + 1);
        record.Size = bytes.Length;
        record.TimestampDelta = cursor.ReadVarint(LongBytesMax);
        record.OffsetDelta = cursor.ReadVarint(IntBytesMax);
        record.Key = cursor.ReadField();
        record.Value = cursor.ReadField();
        var headerCount = cursor.ReadVarint(IntBytesMax);
        if (headerCount < 0 || headerCount > length)
        {
            return false;
        }

        (record._headerCount, record._headersAt) = ((int)headerCount, cursor.Position);
        record.NativeBytes = 1 + 1 + IntegerWidth(record.TimestampDelta) + BinaryBytes(record.Key)
            + BinaryBytes(record.Value) + 1 + MapWidth(record._headerCount);
        return headerCount == 0 ? cursor.Position == bytes.Length : record.TryCheckHeaders(bytes);
    }

    /// <summary>The headers; their values are slices of <paramref name="record"/>.</summary>
    public readonly RecordHeader[] ReadHeaders(ReadOnlyMemory<byte> record)
    {
        if (_headerCount == 0)
        {
            return [];
        }

        var headers = new RecordHeader[_headerCount];
        var cursor = new Cursor(record.Span, _headersAt);
        for (var i = 0; i < headers.Length; i++)
        {
            var name = cursor.ReadField();
            headers[i] = new(Encoding.UTF8.GetString(record.Span[name.Start..name.End]), cursor.ReadField().Of(record));
        }

        return headers;
    }

    /// <summary>Writes the bytes that <see cref="RecordEncoding"/> would write, and returns their number.</summary>
    /// <param name="record">The bytes that this record was read from.</param>
    /// <param name="hasAppendTime">Writes the delta that marks an append time: 0 as a uint8.</param>
    /// <param name="output">Has room for <see cref="NativeBytes"/>, and one more with append time.</param>
    public readonly int WriteNative(ReadOnlySpan<byte> record, bool hasAppendTime, Span<byte> output)
    {
        output[0] = MessagePackCode.MinFixArray | 4;
        var at = 1 + (hasAppendTime
            ? WriteNumber(output[1..], MessagePackCode.UInt8, 0, width: 1)
            : WriteInteger(output[1..], TimestampDelta));
        at += WriteBinary(output[at..], record, Key);
        at += WriteBinary(output[at..], record, Value);
        var mapWidth = MapWidth(_headerCount);
        var mapCode = _headerCount == 0 ? MessagePackCode.Nil
            : mapWidth == 0 ? MessagePackCode.MinFixMap | _headerCount
            : MessagePackCode.Map16 + (mapWidth / 4);
        at += WriteNumber(output[at..], mapCode, _headerCount, mapWidth);
        var cursor = new Cursor(record, _headersAt);
        for (var i = 0; i < _headerCount; i++)
        {
            var name = cursor.ReadField();
            at += WriteString(output[at..], record[name.Start..name.End]);
            at += WriteBinary(output[at..], record, cursor.ReadField());
        }

        return at;
    }

    private bool TryCheckHeaders(ReadOnlySpan<byte> record)
    {
        var cursor = new Cursor(record, _headersAt);
        for (var i = 0; i < _headerCount; i++)
        {
            var field = cursor.ReadField();
            if (field.Start < 0)
            {
                return false;
            }

            var name = record[field.Start..field.End];
            if (!Utf8.IsValid(name))
            {
                return false;
            }

            HasBrokerHeader |= name.StartsWith("clusterlog."u8);
            NativeBytes += 1 + StringWidth(name.Length) + name.Length + BinaryBytes(cursor.ReadField());
        }

        return cursor.Position == record.Length;
    }

    // A width is the number of bytes after the type code in MessagePack's shortest form.
    private static int LengthWidth(int length) => length <= byte.MaxValue ? 1 : length <= ushort.MaxValue ? 2 : 4;

    private static int StringWidth(int length) =>
        length <= MessagePackRange.MaxFixStringLength ? 0 : LengthWidth(length);

    private static int MapWidth(int count) =>
        count <= MessagePackRange.MaxFixMapCount ? 0 : Math.Max(2, LengthWidth(count));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int IntegerWidth(long value) => value switch
    {
        >= MessagePackRange.MinFixNegativeInt and <= MessagePackRange.MaxFixPositiveInt => 0,
        >= sbyte.MinValue and <= byte.MaxValue => 1,
        >= short.MinValue and <= ushort.MaxValue => 2,
        >= int.MinValue and <= uint.MaxValue => 4,
        _ => 8,
    };

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int BinaryBytes(Field field) =>
        field.Start < 0 ? 1 : 1 + LengthWidth(field.End - field.Start) + field.End - field.Start;

    // The codes of one type are consecutive, in the order of their widths.
    private static int WriteInteger(Span<byte> output, long value)
    {
        var width = IntegerWidth(value);
        var narrowest = value < 0 ? MessagePackCode.Int8 : MessagePackCode.UInt8;
        var code = width == 0 ? (byte)value : narrowest + int.Log2(width);
        return WriteNumber(output, code, value, width);
    }

    private static int WriteString(Span<byte> output, ReadOnlySpan<byte> text)
    {
        var width = StringWidth(text.Length);
        var code = width == 0 ? MessagePackCode.MinFixStr | text.Length : MessagePackCode.Str8 + (width / 2);
        var at = WriteNumber(output, code, text.Length, width);
        text.CopyTo(output[at..]);
        return at + text.Length;
    }

    private static int WriteBinary(Span<byte> output, ReadOnlySpan<byte> record, Field field)
    {
        if (field.Start < 0)
        {
            output[0] = MessagePackCode.Nil;
            return 1;
        }

        var bytes = record[field.Start..field.End];
        var width = LengthWidth(bytes.Length);
        var at = WriteNumber(output, MessagePackCode.Bin8 + (width / 2), bytes.Length, width);
        bytes.CopyTo(output[at..]);
        return at + bytes.Length;
    }

    private static int WriteNumber(Span<byte> output, int code, long value, int width)
    {
        output[0] = (byte)code;
        switch (width)
        {
            case 1:
                output[1] = (byte)value;
                break;
            case 2:
                BinaryPrimitives.WriteInt16BigEndian(output[1..], (short)value);
                break;
            case 4:
                BinaryPrimitives.WriteInt32BigEndian(output[1..], (int)value);
                break;
            case 8:
                BinaryPrimitives.WriteInt64BigEndian(output[1..], value);
                break;
        }

        return 1 + width;
    }

    /// <summary>After an error, the position is beyond the end, numbers are -1 and fields are null.</summary>
    private ref struct Cursor(ReadOnlySpan<byte> bytes, int position)
    {
        private readonly ReadOnlySpan<byte> _bytes = bytes;

        public int Position { get; private set; } = position;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public long ReadVarint(int bytesMax)
        {
            var value = 0UL;
            for (var shift = 0; shift < 7 * bytesMax && (uint)Position < (uint)_bytes.Length; shift += 7)
            {
                var next = _bytes[Position++];
                value |= (ulong)(next & 0x7f) << shift;
                if (next < 0x80)
                {
                    return (long)(value >> 1) ^ -(long)(value & 1);
                }
            }

            Position = int.MaxValue;
            return -1;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Field ReadField()
        {
            var length = ReadVarint(IntBytesMax);
            if (length >= 0 && length <= _bytes.Length - Position)
            {
                Position += (int)length;
                return new(Position - (int)length, Position);
            }

            Position = length == -1 ? Position : int.MaxValue;
            return new(Start: -1, Position);
        }
    }
}
