using Snappier;

namespace ClusterLog.Protocol.Compression;

/// <summary>The Snappy block format, without stream framing.</summary>
internal static class SnappyBlock
{
    public static bool TryCompress(ReadOnlySpan<byte> source, Span<byte> destination, out int written) =>
        Snappy.TryCompress(source, destination, out written);

    public static bool TryDecompress(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        try
        {
            // Snappier allocates the length that the block claims, so check it first.
            return Snappy.GetUncompressedLength(source) == destination.Length
                && Snappy.TryDecompress(source, destination, out var written)
                && written == destination.Length;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }
}
