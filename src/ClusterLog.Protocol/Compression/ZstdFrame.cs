using ZstdSharp;
using ZstdSharp.Unsafe;

namespace ClusterLog.Protocol.Compression;

/// <summary>Zstandard frames as in RFC 8878.</summary>
internal static class ZstdFrame
{
    // Zstandard's default.
    private const int Level = 3;

    // Contexts are costly to create and not thread safe. Finalizers free them after their thread exits.
    private static readonly ThreadLocal<Compressor> Compressors = new(static () => new Compressor(Level));
    private static readonly ThreadLocal<Decompressor> Decompressors = new(static () => new Decompressor());

    public static bool TryCompress(ReadOnlySpan<byte> source, Span<byte> destination, out int written) =>
        Compressors.Value!.TryWrap(source, destination, out written);

    public static bool TryDecompress(ReadOnlySpan<byte> source, Span<byte> destination) => Decompress(source, destination) == destination.Length;

    /// <summary>Returns the decompressed length, or -1 if the frame is corrupt or does not fit.</summary>
    public static int Decompress(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        try
        {
            // One-shot decoding uses the destination as its window, whatever sizes the frame claims.
            return Decompressors.Value!.TryUnwrap(source, destination, out var written) ? written : -1;
        }
        catch (ZstdException)
        {
            return -1;
        }
    }

    /// <summary>Whether the bytes are exactly one frame.</summary>
    public static unsafe bool IsSingleFrame(ReadOnlySpan<byte> source)
    {
        fixed (byte* start = source)
        {
            return Methods.ZSTD_findFrameCompressedSize(start, (nuint)source.Length) == (nuint)source.Length;
        }
    }

    /// <summary>An upper bound from the frame's headers; 0 if they are corrupt.</summary>
    public static long DecompressedBytesMaxOf(ReadOnlySpan<byte> source)
    {
        try
        {
            return long.CreateSaturating(Decompressor.GetDecompressedSize(source));
        }
        catch (ZstdException)
        {
            return 0;
        }
    }
}
