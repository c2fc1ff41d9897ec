using System.Buffers;
using System.Numerics;
using System.Text;
using ClusterLog.Protocol.Frames;

namespace ClusterLog.Kafka.Wire;

/// <summary>Writes Kafka's primitive types.</summary>
internal readonly struct KafkaWriter(IBufferWriter<byte> output, short version = 0, bool isFlexible = false)
{
    private const int VarintBytesMax = 10;

    public short Version => version;

    public bool IsFlexible => isFlexible;

    public static int SizeOfVarint(long value) => (BitOperations.Log2(ZigZag(value)) / 7) + 1;

    public void Write<T>(T value)
        where T : IBinaryInteger<T>
    {
        _ = value.TryWriteBigEndian(output.GetSpan(sizeof(long)), out var written);
        output.Advance(written);
    }

    public void WriteRaw(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(output.GetSpan(bytes.Length));
        output.Advance(bytes.Length);
    }

    public void WriteVarint(long value) => WriteUnsigned(ZigZag(value));

    public void WriteString(string? text)
    {
        var length = text is null ? -1 : Encoding.UTF8.GetByteCount(text);
        if (isFlexible)
        {
            WriteCount(length);
        }
        else
        {
            Write(checked((short)length));
        }

        Encoding.UTF8.GetBytes(text, output);
    }

    /// <inheritdoc cref="WriteBorrowed"/>
    public void WriteBytes(ReadOnlyMemory<byte> bytes)
    {
        WriteCount(bytes.Length);
        WriteBorrowed(bytes);
    }

    /// <summary>A frame refers to the bytes instead of copying them, so they must live until it is sent.</summary>
    public void WriteBorrowed(ReadOnlyMemory<byte> bytes)
    {
        if (output is FrameBuffer frame)
        {
            frame.AppendBulk(new(bytes));
        }
        else
        {
            WriteRaw(bytes.Span);
        }
    }

    /// <summary>Writes the length of an array or of bytes; -1 means null.</summary>
    public void WriteCount(int count)
    {
        if (isFlexible)
        {
            WriteUnsigned((ulong)(count + 1));
        }
        else
        {
            Write(count);
        }
    }

    public void WriteNoTags()
    {
        if (isFlexible)
        {
            WriteUnsigned(0);
        }
    }

    private static ulong ZigZag(long value) => (ulong)((value << 1) ^ (value >> 63));

    public void WriteUnsigned(ulong value)
    {
        var span = output.GetSpan(VarintBytesMax);
        var at = 0;
        for (; value >= 0x80; value >>= 7)
        {
            span[at++] = (byte)(value | 0x80);
        }

        span[at] = (byte)value;
        output.Advance(at + 1);
    }
}
