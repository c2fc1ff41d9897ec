using K4os.Compression.LZ4;

namespace ClusterLog.Protocol.Compression;

/// <summary>The LZ4 block format.</summary>
internal static class Lz4Block
{
    public static bool TryCompress(ReadOnlySpan<byte> source, Span<byte> destination, out int written)
    {
        written = Math.Max(0, LZ4Codec.Encode(source, destination));
        return written > 0;
    }

    public static bool TryDecompress(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        // The decoder accepts a match with offset 0, which would expose the previous contents of a pooled buffer.
        destination.Clear();
        return LZ4Codec.Decode(source, destination) == destination.Length;
    }
}
