using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;

namespace ClusterLog.Amqp.Model;

/// <summary>Reads a frame's fields. Results refer to its memory. Malformed input is a syntax error.</summary>
internal struct FieldReader(ReadOnlyMemory<byte> bytes)
{
    private const int DepthMax = 32;

    private ReadOnlyMemory<byte> _rest = bytes;

    public readonly bool IsEmpty => _rest.IsEmpty;

    public byte Octet() => Take(1).Span[0];

    public int Short() => BinaryPrimitives.ReadUInt16BigEndian(Take(2).Span);

    public int Long() => BinaryPrimitives.ReadInt32BigEndian(Take(4).Span);

    public long LongLong() => BinaryPrimitives.ReadInt64BigEndian(Take(8).Span);

    public (bool, bool, bool, bool, bool) Bits()
    {
        var bits = Octet();
        return ((bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0, (bits & 8) != 0, (bits & 16) != 0);
    }

    public bool Bit() => (Octet() & 1) != 0;

    public ReadOnlyMemory<byte> ShortBytes() => Take(Octet());

    public ReadOnlyMemory<byte> LongBytes() => Take(Long());

    /// <summary>A short string. Returns <paramref name="likely"/> instead of allocating an equal one.</summary>
    public string Text(string likely = "")
    {
        var text = ShortBytes().Span;
        return Ascii.Equals(text, likely) ? likely : Utf8.IsValid(text) ? Encoding.UTF8.GetString(text) : throw Malformed("a name is not UTF-8");
    }

    public FieldTable Table() => FieldTable.Decode(LongBytes());

    public Field Value(int depth = 0)
    {
        var type = (char)Octet();
        var value = type is 'S' or 'x' or 'A' or 'F'
            ? LongBytes()
            : Take(Field.SizeOf(type) ?? throw Malformed($"unknown field type {(int)type}"));
        for (var items = new FieldReader(value); type is 'A' or 'F' && !items.IsEmpty;)
        {
            _ = type == 'F' ? items.Text() : null;
            items.Value(depth < DepthMax ? depth + 1 : throw Malformed($"fields are nested more than {DepthMax} deep"));
        }

        return new(type, value);
    }

    public ReadOnlyMemory<byte> Take(int count)
    {
        var taken = (uint)count <= _rest.Length ? _rest[..count] : throw Malformed($"a field needs {(uint)count} bytes, but {_rest.Length} remain");
        _rest = _rest[count..];
        return taken;
    }

    private static AmqpException Malformed(string message) => new(ReplyCode.SyntaxError, message);
}
