using System.Numerics;

namespace ClusterLog.Broker.State.Queues;

/// <summary>A part of an <see cref="OffsetSet"/>: <see cref="Size"/> adjacent positions, a bit for each, unless all of them are in it.</summary>
internal sealed class OffsetChunk
{
    /// <summary>How many positions it has.</summary>
    public const int Size = 4_096;

    /// <summary>How many words its bits are.</summary>
    public const int Words = Size / WordBits;

    private const int WordBits = 64;

    // Null where all positions are in it.
    private ulong[]? _bits;

    /// <param name="number">See <see cref="Number"/>.</param>
    /// <param name="bits">The positions that are in it, the lowest first: <see cref="Words"/> words, or none for all of them.</param>
    public OffsetChunk(long number, ReadOnlySpan<ulong> bits)
    {
        Number = number;
        _bits = bits.Length > 0 ? bits.ToArray() : null;
        Count = CountIn(0, Size);
        ForgetIfFull();
    }

    /// <summary>Its first offset, divided by <see cref="Size"/>.</summary>
    public long Number { get; }

    /// <summary>Its first offset.</summary>
    public long Start => Number * Size;

    /// <summary>How many positions are in it.</summary>
    public int Count { get; private set; }

    /// <summary>As the constructor takes them.</summary>
    public ReadOnlySpan<ulong> Bits => _bits;

    /// <summary>Puts the positions of a range into it, or takes them out.</summary>
    public void Set(int first, int end, bool isIn)
    {
        if (_bits is null)
        {
            _bits = new ulong[Words];
            Array.Fill(_bits, ulong.MaxValue);
        }

        Count += (isIn ? end - first : 0) - CountIn(first, end);
        for (var word = first / WordBits; word * WordBits < end; word++)
        {
            var mask = MaskOf(word, first, end);
            _bits[word] = isIn ? _bits[word] | mask : _bits[word] & ~mask;
        }

        ForgetIfFull();
    }

    /// <summary>Puts the positions of another one into it.</summary>
    public void Add(OffsetChunk other)
    {
        for (var word = 0; _bits is not null && word < Words; word++)
        {
            _bits[word] |= other._bits?[word] ?? ulong.MaxValue;
        }

        Count = CountIn(0, Size);
        ForgetIfFull();
    }

    /// <summary>Takes out the positions that another one lacks.</summary>
    public void IntersectWith(OffsetChunk other)
    {
        if (other._bits is null)
        {
            return;
        }

        _bits ??= [.. other._bits];
        for (var word = 0; word < Words; word++)
        {
            _bits[word] &= other._bits[word];
        }

        Count = CountIn(0, Size);
    }

    /// <summary>How many positions of a range are in it.</summary>
    public int CountIn(int first, int end)
    {
        if (_bits is null)
        {
            return end - first;
        }

        var count = 0;
        for (var word = first / WordBits; word * WordBits < end; word++)
        {
            count += BitOperations.PopCount(_bits[word] & MaskOf(word, first, end));
        }

        return count;
    }

    /// <summary>The first position from one on that is in it, or that is not; <see cref="Size"/> for none.</summary>
    public int Find(int from, bool isIn)
    {
        if (_bits is null)
        {
            return isIn ? from : Size;
        }

        for (var word = from / WordBits; word < Words; word++)
        {
            var bits = (isIn ? _bits[word] : ~_bits[word]) & MaskOf(word, from, Size);
            if (bits != 0)
            {
                return (word * WordBits) + BitOperations.TrailingZeroCount(bits);
            }
        }

        return Size;
    }

    // The bits of one word that stand for positions of a range, of which it has at least one.
    private static ulong MaskOf(int word, int first, int end)
    {
        var start = word * WordBits;
        return (ulong.MaxValue << Math.Max(0, first - start)) & (ulong.MaxValue >> Math.Max(0, start + WordBits - end));
    }

    private void ForgetIfFull() => _bits = Count == Size ? null : _bits;
}
