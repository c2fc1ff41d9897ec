using System.Buffers.Binary;
using System.Runtime.InteropServices;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>Collects Avro's binary encoding. What was written for a union's wrong branch can be taken back.</summary>
internal sealed class AvroOutput
{
    private readonly List<byte> _bytes = [];

    public ReadOnlySpan<byte> Written => CollectionsMarshal.AsSpan(_bytes);

    public void Truncate(int length) => CollectionsMarshal.SetCount(_bytes, length);

    public void WriteLong(long value)
    {
        var bits = (ulong)((value << 1) ^ (value >> 63));
        for (; bits >= 0x80; bits >>= 7)
        {
            _bytes.Add((byte)(bits | 0x80));
        }

        _bytes.Add((byte)bits);
    }

    /// <summary>Writes the lowest bytes of a number, little-endian.</summary>
    public void WriteBits(ulong bits, int size)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, bits);
        Write(bytes[..size]);
    }

    public void WriteWithLength(ReadOnlySpan<byte> bytes)
    {
        WriteLong(bytes.Length);
        Write(bytes);
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        if ((long)_bytes.Count + bytes.Length > SchemaLimits.DecodedBytesMax)
        {
            throw new SchemaException($"The value encodes to more than {SchemaLimits.DecodedBytesMax} bytes.");
        }

        _bytes.AddRange(bytes);
    }
}
