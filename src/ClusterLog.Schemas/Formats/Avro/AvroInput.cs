namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>Reads Avro's binary encoding. A copy of the struct reads ahead without moving the original.</summary>
internal ref struct AvroInput(ReadOnlySpan<byte> payload)
{
    private ReadOnlySpan<byte> _rest = payload;

    public readonly int Remaining => _rest.Length;

    /// <summary>Reads a zigzag varint. Returns false if it is cut off or exceeds 64 bits.</summary>
    public bool TryReadLong(out long value)
    {
        var rest = _rest;
        ulong bits = 0;
        for (var index = 0; index < rest.Length && (index < 9 || rest[index] <= 1); index++)
        {
            bits |= (ulong)(rest[index] & 0x7F) << (7 * index);
            if (rest[index] < 0x80)
            {
                _rest = rest[(index + 1)..];
                value = (long)(bits >> 1) ^ -(long)(bits & 1);
                return true;
            }
        }

        value = 0;
        return false;
    }

    public bool TryReadInt(out int value)
    {
        const int BytesMax = 5;
        var before = Remaining;
        var isRead = TryReadLong(out var wide);
        value = (int)wide;
        return isRead && value == wide && before - Remaining <= BytesMax;
    }

    /// <summary>Reads a length and that many bytes.</summary>
    public bool TryReadBytes(out ReadOnlySpan<byte> bytes) => TryRead(TryReadLong(out var size) ? size : -1, out bytes);

    public bool TryRead(long size, out ReadOnlySpan<byte> bytes)
    {
        if ((ulong)size > (ulong)_rest.Length)
        {
            bytes = default;
            return false;
        }

        bytes = _rest[..(int)size];
        _rest = _rest[(int)size..];
        return true;
    }

    /// <summary>Reads the header of a block of array items or map entries. A count of 0 ends the collection.</summary>
    /// <param name="size">The block's bytes, or -1 if the writer did not state them.</param>
    public bool TryReadBlock(out long count, out long size)
    {
        size = -1;
        if (!TryReadLong(out count) || count == long.MinValue)
        {
            return false;
        }

        var hasSize = count < 0;
        count = Math.Abs(count);
        return !hasSize || (TryReadLong(out size) && size >= 0);
    }
}
