namespace ClusterLog.Protocol.Batches;

/// <summary>
/// Joins CRC32Cs without reading the bytes again: crc(A followed by B) = shift(crc(A)) xor crc(B), where the shift
/// multiplies by x^(8 * length of B) modulo the polynomial, as in zlib's crc32_combine.
/// </summary>
internal readonly struct ChecksumShift
{
    private const uint Polynomial = 0x82F63B78;

    // The bit order is reflected: the highest bit is x^0.
    private const uint One = 1u << 31;

    // x^(8 * 2^i) for each bit i of a length.
    private static readonly uint[] Powers = CreatePowers();

    private readonly uint _factor = One;

    /// <summary>Creates the shift for a B of this many bytes.</summary>
    public ChecksumShift(int length)
    {
        for (; length != 0; length &= length - 1)
        {
            _factor = Multiply(_factor, Powers[int.TrailingZeroCount(length)]);
        }
    }

    /// <summary>Returns crc(A followed by B) if given crc(B), and crc(B) if given crc(A followed by B).</summary>
    public uint Toggle(ReadOnlySpan<byte> prefix, uint checksum) =>
        Multiply(_factor, Crc32C.Compute(prefix)) ^ checksum;

    private static uint Multiply(uint left, uint right)
    {
        var product = 0u;
        for (; left != 0; left <<= 1)
        {
            product ^= right & (uint)((int)left >> 31);
            right = (right >> 1) ^ (Polynomial & (uint)-(int)(right & 1));
        }

        return product;
    }

    private static uint[] CreatePowers()
    {
        var powers = new uint[32];
        powers[0] = One >> 8;
        for (var i = 1; i < powers.Length; i++)
        {
            powers[i] = Multiply(powers[i - 1], powers[i - 1]);
        }

        return powers;
    }
}
