using System.Buffers;
using System.Buffers.Binary;
using MessagePack;

namespace ClusterLog.Protocol.Serialization;

/// <summary>Why a <see cref="WireReader"/> rejected its input. None of this runs for valid input.</summary>
internal sealed record WireFailure(WireStatus Status, long Offset, string Expected, string Found)
{
    public OversizedValue? Oversized { get; private init; }

    public string Message => $"At byte {Offset}: expected {Expected}, found {Found}.";

    public static WireFailure Malformed(long offset, string expected, string found) => new(WireStatus.Malformed, offset, expected, found);

    public static WireFailure Truncated(long offset, string expected) => new(WireStatus.NeedMoreData, offset, expected, "the end of the input");

    public static WireFailure OutOfRange(long offset, string expected, Int128 value) => Malformed(offset, expected, $"{value}");

    /// <summary>The reader's next value is missing or has the wrong type.</summary>
    public static WireFailure Unexpected(ref MessagePackReader reader, string expected) =>
        reader.End ? Truncated(reader.Consumed, expected) : Malformed(reader.Consumed, expected, NameOf(reader.NextMessagePackType));

    /// <summary>The value at <paramref name="offset"/> declares a length beyond the limit or beyond the end of the input.</summary>
    public static WireFailure BadLength(ref MessagePackReader reader, long offset, int limit)
    {
        var value = new MessagePackReader(reader.Sequence.Slice(offset));
        var type = value.NextMessagePackType;
        var name = NameOf(type);
        return ReadDeclaredLength(ref value) switch
        {
            null => Truncated(offset, name),
            { } length when length > limit => Malformed(offset, $"{name} of at most {limit}", $"one of {length}") with
            {
                Oversized = OversizedValue.Of(type, length, limit, value.Sequence.Slice(value.Consumed)),
            },
            { } count when type is MessagePackType.Array or MessagePackType.Map => Truncated(offset, $"{name} of {count}"),
            { } length => Truncated(offset, $"{name} of {length} bytes"),
        };
    }

    private static uint? ReadDeclaredLength(ref MessagePackReader reader) => reader.NextMessagePackType switch
    {
        MessagePackType.Array => reader.TryReadArrayHeader(out var count) ? (uint)count : null,
        MessagePackType.Map => reader.TryReadMapHeader(out var count) ? (uint)count : null,
        MessagePackType.Extension => reader.TryReadExtensionFormatHeader(out var header) ? header.Length : null,
        _ => ReadByteLength(ref reader),
    };

    // The library cannot read the header of a string or binary without its payload.
    private static uint? ReadByteLength(ref MessagePackReader reader)
    {
        var code = reader.NextCode;
        var width = code switch
        {
            MessagePackCode.Str8 or MessagePackCode.Bin8 => 1,
            MessagePackCode.Str16 or MessagePackCode.Bin16 => 2,
            MessagePackCode.Str32 or MessagePackCode.Bin32 => 4,
            _ => 0,
        };
        if (reader.Sequence.Length <= width)
        {
            return null;
        }

        Span<byte> length = [0, 0, 0, 0];
        reader.ReadRaw(1 + width).Slice(1).CopyTo(length[^width..]);
        return width == 0 ? (uint)(code - MessagePackCode.MinFixStr) : BinaryPrimitives.ReadUInt32BigEndian(length);
    }

    private static string NameOf(MessagePackType type) => type switch
    {
        MessagePackType.Nil => "nil",
        MessagePackType.Boolean => "a boolean",
        MessagePackType.Integer => "an integer",
        MessagePackType.Float => "a float",
        MessagePackType.String => "a string",
        MessagePackType.Binary => "a binary",
        MessagePackType.Array => "an array",
        MessagePackType.Map => "a map",
        MessagePackType.Extension => "an extension",
        _ => "a byte that begins no value",
    };
}
