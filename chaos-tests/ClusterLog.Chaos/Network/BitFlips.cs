using System.Buffers.Binary;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Network;

/// <summary>
/// Flips a bit in what passes. Between brokers every frame behind the first has a checksum, so it may be any. From and to clients
/// only record batches have one: there it is one that the checksum tells. Length and version of a batch are read before that.
/// </summary>
internal static class BitFlips
{
    // Positions in the header of a batch: docs/reference/protocol/record-batches.md.
    private const int HeaderBytes = 72;
    private const int LengthAt = 20;
    private const int VersionAt = 24;
    private const int AttributesAt = 26;
    private const byte Version = 1;

    /// <summary>Flips one bit of all.</summary>
    /// <param name="draw">Not negative; says which.</param>
    public static void Flip(Span<byte> piece, int draw)
    {
        var bit = (int)((uint)draw % (uint)(piece.Length * 8));
        piece[bit / 8] ^= (byte)(1 << (bit % 8));
    }

    /// <summary>Flips one bit of a batch, and tells whether there was a whole header of one to be found.</summary>
    /// <param name="piece">What passes.</param>
    /// <param name="draw">Not negative; says which bit.</param>
    public static bool TryFlipInBatch(Span<byte> piece, int draw)
    {
        for (var at = 0; at + HeaderBytes <= piece.Length; at++)
        {
            if (BytesOfBatch(piece[at..]) is not (> 0 and var bytes))
            {
                continue;
            }

            Flip(piece[(at + AttributesAt)..(at + Math.Min(bytes, piece.Length - at))], draw);
            return true;
        }

        return false;
    }

    // Its length, where a batch begins here. All that is fixed or bounded in a header must fit, so that nothing else is hit.
    private static int BytesOfBatch(ReadOnlySpan<byte> bytes)
    {
        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes[LengthAt..]);
        var lastDelta = BinaryPrimitives.ReadInt32LittleEndian(bytes[28..]);
        var count = BinaryPrimitives.ReadInt32LittleEndian(bytes[64..]);
        var baseTimestamp = BinaryPrimitives.ReadInt64LittleEndian(bytes[32..]);
        var maxTimestamp = BinaryPrimitives.ReadInt64LittleEndian(bytes[40..]);
        return bytes[VersionAt] == Version && bytes[VersionAt + 1] == 0
            && length is > HeaderBytes and <= ProtocolLimits.FrameBytesMax
            && count > 0 && lastDelta == count - 1 && baseTimestamp <= maxTimestamp
            ? length
            : 0;
    }
}
