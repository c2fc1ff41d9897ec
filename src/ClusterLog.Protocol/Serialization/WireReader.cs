using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;
using MessagePack;

namespace ClusterLog.Protocol.Serialization;

/// <summary>
/// Guards a <see cref="MessagePackReader"/> against untrusted input: enforces <see cref="WireLimits"/>, exact types and valid UTF-8,
/// and reports bad input as a status instead of an exception. After the first failure every read returns an empty value, so a decoder
/// reads all its fields and checks <see cref="Ok"/> once. Only strings allocate. Pass it by reference.
/// </summary>
internal ref partial struct WireReader
{
    private const long DoubleExactMax = 1L << 53;

    private readonly WireLimits _limits;
    private readonly long _length;

    // Its members are not readonly: using it from a readonly member would copy the whole struct.
    private MessagePackReader _reader;
    private WireFailure? _failure;
    private object? _spareList;
    private long _elements;

    // Offset of the value being read, or of the one that failed.
    private long _start;

    public WireReader(scoped in ReadOnlySequence<byte> input, WireLimits? limits = null)
    {
        _reader = new MessagePackReader(input);
        (_length, _limits) = (input.Length, limits ?? WireLimits.Default);
    }

    public WireReader(ReadOnlyMemory<byte> input, WireLimits? limits = null)
    {
        _reader = new MessagePackReader(input);
        (_length, _limits) = (input.Length, limits ?? WireLimits.Default);
    }

    /// <summary>The cache that <see cref="ReadName"/> uses, if any.</summary>
    public NameCache? Names { get; init; }

    /// <summary>Whether every read so far has succeeded.</summary>
    public readonly bool Ok => _failure is null;

    public readonly WireStatus Status => _failure?.Status ?? WireStatus.Ok;

    /// <summary>What was expected and found, and at which byte; null if no read has failed.</summary>
    public readonly string? Error => _failure?.Message;

    /// <summary>The value that failed the reader by exceeding a limit; otherwise null.</summary>
    public readonly OversizedValue? Oversized => _failure?.Oversized;

    /// <summary>Bytes read so far, excluding a value that failed.</summary>
    public long Consumed => Ok ? _reader.Consumed : _start;

    public long Remaining => _length - Consumed;

    public bool End => Remaining == 0;

    /// <summary>The type of the next value; Unknown at the end of the input or after a failure. The unused code 0xc1 is malformed.</summary>
    public MessagePackType PeekType() => End ? MessagePackType.Unknown : Begin("a value");

    /// <summary>Consumes nil if it is next. Never fails the reader.</summary>
    public bool TryReadNil() => Ok && !_reader.End && _reader.TryReadNil();

    public bool ReadBoolean() => Expect(MessagePackType.Boolean, "a boolean") && _reader.ReadBoolean();

    public long ReadInt64() => ReadInteger(long.MinValue, long.MaxValue, "a signed integer of 64 bits");

    public ulong ReadUInt64() => (ulong)ReadInteger(0, ulong.MaxValue, "an unsigned integer of 64 bits");

    public int ReadInt32() => (int)ReadInteger(int.MinValue, int.MaxValue, "a signed integer of 32 bits");

    public uint ReadUInt32() => (uint)ReadInteger(0, uint.MaxValue, "an unsigned integer of 32 bits");

    public short ReadInt16() => (short)ReadInteger(short.MinValue, (ulong)short.MaxValue, "a signed integer of 16 bits");

    public byte ReadByte() => (byte)ReadInteger(0, byte.MaxValue, "an unsigned integer of 8 bits");

    /// <summary>Reads a float, or an integer of at most 2^53 in magnitude: JavaScript encodes 1.0 as the integer 1.</summary>
    public double ReadDouble()
    {
        const string Expected = "a float of 64 bits";
        if (Begin(Expected) == MessagePackType.Integer)
        {
            return ReadInteger(-DoubleExactMax, DoubleExactMax, Expected);
        }

        try
        {
            return Expect(MessagePackType.Float, Expected) ? _reader.ReadDouble() : 0;
        }
        catch (EndOfStreamException)
        {
            _failure = WireFailure.Truncated(_start, Expected);
            return 0;
        }
    }

    /// <summary>Reads a string. Nil and invalid UTF-8 are malformed.</summary>
    public string ReadString() => ReadText(names: null);

    /// <summary>Reads a string that recurs, such as a topic name, without allocating if <see cref="Names"/> has it.</summary>
    public string ReadName() => ReadText(Names);

    public string? ReadStringOrNil() => !TryReadNil() && ReadString() is var text && Ok ? text : null;

    /// <summary>Reads a binary as a slice of the input.</summary>
    public ReadOnlySequence<byte> ReadBinary() => ReadPayload(MessagePackType.Binary, "a binary", _limits.BinaryBytesMax);

    /// <summary>Reads an element count. It never exceeds the remaining bytes, so the caller may allocate for it.</summary>
    public int ReadArrayHeader() => ReadCount(MessagePackType.Array, "an array");

    /// <summary>Reads a pair count. It never exceeds half the remaining bytes.</summary>
    public int ReadMapHeader() => ReadCount(MessagePackType.Map, "a map");

    /// <summary>Offers an empty list for the next list that is read, so that decoding need not allocate one.</summary>
    public void OfferSpareList<T>(List<T> list) => _spareList = list;

    /// <summary>Ends the offer of <see cref="OfferSpareList"/>, and returns its list if the type matches.</summary>
    public List<T>? TakeSpareList<T>()
    {
        var list = _spareList as List<T>;
        _spareList = null;
        return list;
    }

    /// <summary>Skips bytes that the caller has decoded itself. They must exist.</summary>
    public void Advance(long bytes) => _reader.ReadRaw(bytes);

    /// <summary>Skips one value of any type, enforcing the length and depth limits. Skipped strings are not checked for UTF-8.</summary>
    public void Skip()
    {
        var start = Consumed;
        Skip(depth: 0);
        _start = start;
    }

    /// <summary>Marks the input as malformed at the current position, unless a read has already failed.</summary>
    public void Fail(string expected, string found)
    {
        _start = Consumed;
        _failure ??= WireFailure.Malformed(_start, expected, found);
    }

    private void Skip(int depth)
    {
        long children = 0;
        switch (Begin("a value"))
        {
            case MessagePackType.Array:
                children = ReadArrayHeader();
                break;
            case MessagePackType.Map:
                children = 2L * ReadMapHeader();
                break;
            case MessagePackType.Integer:
                ReadInteger(long.MinValue, ulong.MaxValue, "an integer");
                break;
            case MessagePackType.Float:
                ReadDouble();
                break;
            case MessagePackType.Nil or MessagePackType.Boolean:
                _reader.Skip();
                break;
            case var type:
                ReadPayload(type, "a value", type == MessagePackType.String ? _limits.StringBytesMax : _limits.BinaryBytesMax);
                break;
        }

        if (children > 0 && depth == _limits.DepthMax)
        {
            Fail($"collections at most {depth} deep", "a deeper one");
        }

        for (; children > 0 && Ok; children--)
        {
            Skip(depth + 1);
        }
    }

    /// <summary>Accepts any encoding of a value in range. Values above <see cref="long.MaxValue"/> wrap around.</summary>
    private long ReadInteger(long min, ulong max, string expected)
    {
        if (!Expect(MessagePackType.Integer, expected))
        {
            return 0;
        }

        try
        {
            var isUInt64 = _reader.NextCode == MessagePackCode.UInt64;
            var value = isUInt64 ? (long)_reader.ReadUInt64() : _reader.ReadInt64();
            if (isUInt64 || value >= 0 ? (ulong)value <= max : value >= min)
            {
                return value;
            }

            _failure = WireFailure.OutOfRange(_start, expected, isUInt64 ? (ulong)value : (Int128)value);
        }
        catch (EndOfStreamException)
        {
            _failure = WireFailure.Truncated(_start, expected);
        }

        return 0;
    }

    private string ReadText(NameCache? names)
    {
        var bytes = ReadPayload(MessagePackType.String, "a string", _limits.StringBytesMax);
        var utf8 = bytes.IsSingleSegment ? bytes.FirstSpan : bytes.ToArray();
        if (Utf8.IsValid(utf8))
        {
            return names?.Find(utf8) ?? Encoding.UTF8.GetString(utf8);
        }

        _failure = WireFailure.Malformed(_start, "UTF-8", "bytes that are not");
        return string.Empty;
    }

    private ReadOnlySequence<byte> ReadPayload(MessagePackType type, string expected, int bytesMax)
    {
        if (!Expect(type, expected))
        {
            return default;
        }

        try
        {
            var payload = type switch
            {
                MessagePackType.Binary => _reader.ReadBytes().GetValueOrDefault(),
                MessagePackType.String => _reader.ReadStringSequence().GetValueOrDefault(),
                _ => _reader.ReadExtensionFormat().Data,
            };
            if (payload.Length <= bytesMax)
            {
                return payload;
            }
        }
        catch (Exception exception) when (exception is EndOfStreamException or ArgumentOutOfRangeException or OverflowException)
        {
            // The value is truncated, or declares 2 GiB or more. BadLength tells which.
        }

        _failure = WireFailure.BadLength(ref _reader, _start, bytesMax);
        return default;
    }

    /// <summary>Starts a value of any type; Unknown if the reader has failed.</summary>
    private MessagePackType Begin(string expected)
    {
        // With no valid value next, expecting nil records the right failure.
        var type = !_reader.End && _reader.NextMessagePackType is not MessagePackType.Unknown and var next ? next : MessagePackType.Nil;
        return Expect(type, expected) ? type : MessagePackType.Unknown;
    }

    /// <summary>Starts a value of exactly this type. The library alone would accept nil as a string and a string as a binary.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool Expect(MessagePackType type, string expected)
    {
        if (!Ok)
        {
            return false;
        }

        _start = _reader.Consumed;
        if (!_reader.End && _reader.NextMessagePackType == type)
        {
            return true;
        }

        _failure = WireFailure.Unexpected(ref _reader, expected);
        return false;
    }
}
