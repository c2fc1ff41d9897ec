using System.Buffers.Binary;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Reads the binary format without allocating. A read returns null, or the reason why it failed.</summary>
internal ref struct WireReader(ReadOnlySpan<byte> data)
{
    public static readonly string TooDeep = $"is nested more than {SchemaLimits.PayloadDepthMax} levels deep";

    private const string Truncated = "is truncated";

    private readonly ReadOnlySpan<byte> _data = data;

    public int Position { get; private set; }

    public readonly bool IsAtEnd => Position == _data.Length;

    public string? ReadTag(out int number, out WireType wire)
    {
        var error = ReadVarint(out var tag);
        number = (int)(tag >> 3);
        wire = (WireType)(tag & 7);
        return error ?? (tag > uint.MaxValue || number == 0 || wire > WireType.Fixed32 ? "has an invalid tag" : null);
    }

    /// <summary>Reads the value after a tag: a number into <paramref name="bits"/>, or where its content is.</summary>
    /// <param name="depth">The depth of the message that has the field.</param>
    public string? ReadValue(int number, WireType wire, int depth, out ulong bits, out Range content)
    {
        bits = 0;
        content = default;
        return wire switch
        {
            WireType.LengthDelimited => ReadVarint(out var length) ?? Take(length, out content),
            WireType.StartGroup => ReadGroup(number, depth + 1, out content),
            WireType.EndGroup => "ends a group that was not started",
            _ => ReadNumber(wire, out bits),
        };
    }

    public string? ReadNumber(WireType wire, out ulong bits)
    {
        if (wire == WireType.Varint)
        {
            return ReadVarint(out bits);
        }

        bits = 0;
        if (Take(wire == WireType.Fixed32 ? 4u : 8u, out var range) is { } error)
        {
            return error;
        }

        bits = wire == WireType.Fixed32
            ? BinaryPrimitives.ReadUInt32LittleEndian(_data[range])
            : BinaryPrimitives.ReadUInt64LittleEndian(_data[range]);
        return null;
    }

    public string? ReadVarint(out ulong value)
    {
        value = 0;
        for (var shift = 0; shift < 64; shift += 7)
        {
            if (IsAtEnd)
            {
                return Truncated;
            }

            var next = _data[Position++];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return null;
            }
        }

        return "has a varint of more than 10 bytes";
    }

    private string? Take(ulong length, out Range content)
    {
        content = default;
        if (length > (ulong)(_data.Length - Position))
        {
            return Truncated;
        }

        content = Position..(Position + (int)length);
        Position += (int)length;
        return null;
    }

    private string? ReadGroup(int group, int depth, out Range content)
    {
        content = default;
        if (depth > SchemaLimits.PayloadDepthMax)
        {
            return TooDeep;
        }

        var start = Position;
        while (true)
        {
            var end = Position;
            var error = ReadTag(out var number, out var wire);
            if (error is null && wire == WireType.EndGroup && number == group)
            {
                content = start..end;
                return null;
            }

            error ??= ReadValue(number, wire, depth, out _, out _);
            if (error is not null)
            {
                return error;
            }
        }
    }
}
