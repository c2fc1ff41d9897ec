using System.Buffers.Binary;
using System.Text.Unicode;

namespace ClusterLog.Amqp.Model;

/// <summary>Encodes frames and fields into a growing buffer.</summary>
internal sealed class FrameWriter
{
    private byte[] _bytes = [];
    private int _payloadStart;

    public int Length { get; private set; }

    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, Length);

    public void Clear() => Length = 0;

    public FrameWriter Begin(int channel, Method method) => BeginFrame(Frame.MethodType, channel).Long((int)method);

    public FrameWriter BeginFrame(byte type, int channel)
    {
        _payloadStart = Octet(type).Short(channel).Long(0).Length;
        return this;
    }

    public FrameWriter End() => SetLengthBefore(_payloadStart).Octet(Frame.End);

    public FrameWriter Octet(int value) => Raw([(byte)value]);

    public FrameWriter Bit(bool value) => Octet(value ? 1 : 0);

    public FrameWriter Short(int value) => Raw([(byte)(value >> 8), (byte)value]);

    public FrameWriter Long(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(Append(4), value);
        return this;
    }

    public FrameWriter LongLong(long value) => Long((int)(value >> 32)).Long((int)value);

    /// <summary>A short string, truncated to 255 bytes at a character boundary.</summary>
    public FrameWriter Text(string text)
    {
        var room = Append(256);
        Utf8.FromUtf16(text, room[1..], out _, out var written);
        room[0] = (byte)written;
        Length -= 255 - written;
        return this;
    }

    public FrameWriter LongBytes(ReadOnlySpan<byte> bytes) => Long(bytes.Length).Raw(bytes);

    public FrameWriter Value(Field value) =>
        Field.SizeOf(value.Type) is null ? Octet(value.Type).LongBytes(value.Bytes.Span) : Octet(value.Type).Raw(value.Bytes.Span);

    public FrameWriter Table(FieldTable table)
    {
        var start = Long(0).Length;
        foreach (var (name, value) in table)
        {
            Text(name).Value(value);
        }

        return SetLengthBefore(start);
    }

    public FrameWriter Raw(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Append(bytes.Length));
        return this;
    }

    private FrameWriter SetLengthBefore(int start)
    {
        BinaryPrimitives.WriteInt32BigEndian(_bytes.AsSpan(start - 4), Length - start);
        return this;
    }

    private Span<byte> Append(int count)
    {
        if (Length + count > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(Length + count, 2 * _bytes.Length));
        }

        Length += count;
        return _bytes.AsSpan(Length - count, count);
    }
}
