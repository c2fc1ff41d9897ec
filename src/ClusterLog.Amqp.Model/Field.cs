using System.Buffers.Binary;
using System.Text;

namespace ClusterLog.Amqp.Model;

/// <summary>A table value with RabbitMQ's type letters. It stays encoded, without a length prefix, so that it round-trips exactly.</summary>
internal readonly record struct Field(char Type, ReadOnlyMemory<byte> Bytes)
{
    public string? Text => Type == 'S' ? Encoding.UTF8.GetString(Bytes.Span) : null;

    public long? Integer => Type switch
    {
        'b' => (sbyte)Bytes.Span[0],
        'B' => Bytes.Span[0],
        's' => BinaryPrimitives.ReadInt16BigEndian(Bytes.Span),
        'u' => BinaryPrimitives.ReadUInt16BigEndian(Bytes.Span),
        'I' => BinaryPrimitives.ReadInt32BigEndian(Bytes.Span),
        'i' => BinaryPrimitives.ReadUInt32BigEndian(Bytes.Span),
        'l' or 'L' or 'T' => BinaryPrimitives.ReadInt64BigEndian(Bytes.Span),
        _ => null,
    };

    public bool? Boolean => Type == 't' ? Bytes.Span[0] != 0 : null;

    public FieldTable? Table => Type == 'F' ? FieldTable.Decode(Bytes) : null;

    /// <summary>Null for variable-length and unknown types.</summary>
    public static int? SizeOf(char type) => type switch
    {
        'V' => 0,
        't' or 'b' or 'B' => 1,
        's' or 'u' => 2,
        'I' or 'i' or 'f' => 4,
        'D' => 5,
        'l' or 'L' or 'd' or 'T' => 8,
        _ => null,
    };

    public static Field Of(string text) => new('S', Encoding.UTF8.GetBytes(text));

    public static Field Of(bool value) => Of(value ? 1 : 0, 't');

    public static Field Of(long value, char type = 'l')
    {
        var bytes = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        return new(type, bytes.AsMemory(8 - SizeOf(type)!.Value));
    }

    public static Field Of(FieldTable table) => new('F', table.Encode());

    public static Field Of(IEnumerable<Field> items) => new('A', items.Aggregate(new FrameWriter(), static (writer, item) => writer.Value(item)).Written);

    /// <summary>An array's items; none for other types.</summary>
    public IEnumerable<Field> Items()
    {
        for (var reader = new FieldReader(Bytes); Type == 'A' && !reader.IsEmpty;)
        {
            yield return reader.Value();
        }
    }

    /// <summary>Clients choose integer widths freely, so those compare by value.</summary>
    public bool IsEquivalentTo(Field other) => Integer is { } value ? value == other.Integer : Type == other.Type && Bytes.Span.SequenceEqual(other.Bytes.Span);
}
