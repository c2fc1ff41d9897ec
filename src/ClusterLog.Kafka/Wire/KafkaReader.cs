using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;

namespace ClusterLog.Kafka.Wire;

/// <summary>Reads Kafka's primitive types. Bad input throws <see cref="InvalidDataException"/>.</summary>
internal ref struct KafkaReader(ReadOnlyMemory<byte> input, short version = 0, bool isFlexible = false)
{
    /// <summary>
    /// Maximum array elements at each of a message's first two levels, such as topics and partitions. It bounds what
    /// decoding allocates.
    /// </summary>
    public const int ElementsMax = 100_000;

    /// <summary>The same for all deeper levels together, such as the replicas of 50,000 partitions.</summary>
    public const int DeepElementsMax = 350_000;

    private readonly ReadOnlySpan<byte> _span = input.Span;
    private int _position;
    private int _elements;
    private int _nestedElements;
    private int _deepElements;

    /// <summary>One limit for all levels together, for responses that describe a whole cluster.</summary>
    public int? ElementLimit { get; init; }

    /// <summary>The number of arrays around the current position.</summary>
    public int Depth { get; set; }

    /// <summary>Whether reading has failed at a limit on elements.</summary>
    public bool HasTooManyElements { get; private set; }

    public readonly short Version => version;

    public readonly bool IsFlexible => isFlexible;

    public readonly int Remaining => _span.Length - _position;

    public readonly ReadOnlyMemory<byte> Rest => input[_position..];

    public sbyte ReadInt8() => (sbyte)_span[Advance(1)];

    public short ReadInt16() => BinaryPrimitives.ReadInt16BigEndian(_span[Advance(2)..]);

    public int ReadInt32() => BinaryPrimitives.ReadInt32BigEndian(_span[Advance(4)..]);

    public long ReadInt64() => BinaryPrimitives.ReadInt64BigEndian(_span[Advance(8)..]);

    public ReadOnlyMemory<byte> Take(long count) => input.Slice(Advance(count), (int)count);

    /// <summary>A length of -1 means null.</summary>
    public ReadOnlyMemory<byte>? TakeOrNull(long count) => count == -1 ? default(ReadOnlyMemory<byte>?) : Take(count);

    public string TakeText(long count) => Take(count).Span is var text && Utf8.IsValid(text)
        ? Encoding.UTF8.GetString(text)
        : throw new InvalidDataException("a string is not valid UTF-8");

    /// <summary>Reads a zigzag varint or varlong.</summary>
    public long ReadVarint()
    {
        var value = ReadUnsigned();
        return (long)(value >> 1) ^ -(long)(value & 1);
    }

    public string? ReadString() => (isFlexible ? ReadLength() : ReadInt16()) switch
    {
        -1 => null,
        > short.MaxValue => throw new InvalidDataException($"a string exceeds {short.MaxValue} bytes"),
        var length => TakeText(length),
    };

    public ReadOnlyMemory<byte>? ReadBytes() => TakeOrNull(ReadLength());

    /// <summary>Reads an array's length; -1 means null.</summary>
    public int ReadCount()
    {
        var count = ReadLength();
        if (count < -1 || count > Remaining)
        {
            throw new InvalidDataException($"an array claims {count} elements in {Remaining} bytes");
        }

        if (Depth == 0 || ElementLimit is not null)
        {
            _elements = AddElements(_elements, count, ElementLimit ?? ElementsMax);
        }
        else if (Depth == 1)
        {
            _nestedElements = AddElements(_nestedElements, count, ElementsMax);
        }
        else
        {
            _deepElements = AddElements(_deepElements, count, DeepElementsMax);
        }

        return (int)count;
    }

    public void SkipString() => TakeOrNull(isFlexible ? ReadLength() : ReadInt16());

    public void SkipTags()
    {
        for (var left = isFlexible ? ReadUnsigned() : 0; left > 0; left--)
        {
            ReadUnsigned();
            Advance((long)ReadUnsigned());
        }
    }

    private int AddElements(int before, long count, int max)
    {
        var total = before + Math.Max(count, 0);
        if (total > max)
        {
            HasTooManyElements = true;
            throw new InvalidDataException($"arrays exceed {max} elements");
        }

        return (int)total;
    }

    private long ReadLength() => isFlexible ? (long)ReadUnsigned() - 1 : ReadInt32();

    public ulong ReadUnsigned()
    {
        var value = 0UL;
        for (var shift = 0; shift < 64; shift += 7)
        {
            var next = _span[Advance(1)];
            value |= (ulong)(next & 0x7f) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw new InvalidDataException("a varint exceeds 10 bytes");
    }

    private int Advance(long count) => (ulong)count <= (ulong)Remaining ? (_position += (int)count) - (int)count : throw Truncated(count);

    private readonly InvalidDataException Truncated(long count) => new($"a field needs {count} bytes, and {Remaining} are left");
}
