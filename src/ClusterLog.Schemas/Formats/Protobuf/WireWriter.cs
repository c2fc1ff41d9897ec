using System.Buffers.Binary;
using System.Numerics;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Writes the binary format into a growing buffer.</summary>
internal sealed class WireWriter
{
    private byte[] _buffer = new byte[128];

    public int Length { get; private set; }

    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, Length);

    public void WriteTag(int number, WireType wire) => WriteVarint(((ulong)number << 3) | (uint)wire);

    public void WriteVarint(ulong value) => FillVarint(Append(VarintSize(value)), value);

    public void WriteNumber(WireType wire, ulong bits)
    {
        switch (wire)
        {
            case WireType.Fixed32:
                BinaryPrimitives.WriteUInt32LittleEndian(Append(4), (uint)bits);
                break;
            case WireType.Fixed64:
                BinaryPrimitives.WriteUInt64LittleEndian(Append(8), bits);
                break;
            default:
                WriteVarint(bits);
                break;
        }
    }

    public void WriteField(int number, WireType wire, ulong bits)
    {
        WriteTag(number, wire);
        WriteNumber(wire, bits);
    }

    public void WriteField(int number, ReadOnlySpan<byte> bytes)
    {
        WriteField(number, WireType.LengthDelimited, (ulong)bytes.Length);
        bytes.CopyTo(Append(bytes.Length));
    }

    /// <summary>Starts a group or a value of unknown length. Pass the result to <see cref="End"/>.</summary>
    public Section Begin(int number, WireType wire)
    {
        WriteTag(number, wire);
        return new(number, wire, Length);
    }

    public void End(Section section)
    {
        if (section.Wire == WireType.StartGroup)
        {
            WriteTag(section.Number, WireType.EndGroup);
            return;
        }

        var length = Length - section.Start;
        var size = VarintSize((ulong)length);
        Append(size);
        _buffer.AsSpan(section.Start, length).CopyTo(_buffer.AsSpan(section.Start + size));
        FillVarint(_buffer.AsSpan(section.Start, size), (ulong)length);
    }

    private static int VarintSize(ulong value) => (BitOperations.Log2(value) / 7) + 1;

    private static void FillVarint(Span<byte> target, ulong value)
    {
        for (var i = 0; i < target.Length; i++, value >>= 7)
        {
            target[i] = (byte)(value < 0x80 ? value : value | 0x80);
        }
    }

    private Span<byte> Append(int count)
    {
        if (_buffer.Length - Length < count)
        {
            Array.Resize(ref _buffer, Math.Max(Length + count, _buffer.Length * 2));
        }

        Length += count;
        return _buffer.AsSpan(Length - count, count);
    }

    internal readonly record struct Section(int Number, WireType Wire, int Start);
}
