using System.IO.Compression;

namespace ClusterLog.Protocol.Compression;

/// <summary>Gzip as in RFC 1952.</summary>
internal static unsafe class GzipMember
{
    // Where nothing can be saved, deflate may add up to an eighth, and there are a header and a trailer.
    private const int OverheadBytesMax = 64;

    public static bool TryCompress(ReadOnlySpan<byte> source, Span<byte> destination, out int written)
    {
        var output = BufferPool.Bytes.Rent(source.Length + (source.Length / 8) + OverheadBytesMax);
        try
        {
            using var stream = new MemoryStream(output);
            using (var gzip = new GZipStream(stream, CompressionLevel.Fastest, leaveOpen: true))
            {
                gzip.Write(source);
            }

            written = (int)stream.Position;
            return output.AsSpan(0, written).TryCopyTo(destination);
        }
        finally
        {
            BufferPool.Bytes.Return(output);
        }
    }

    public static bool TryDecompress(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        if (source.IsEmpty)
        {
            return false;
        }

        fixed (byte* start = source)
        {
            using var stream = new UnmanagedMemoryStream(start, source.Length);
            using var gzip = new GZipStream(stream, CompressionMode.Decompress);
            try
            {
                // One byte more would be too much, and to ask for it has the trailer checked.
                return gzip.ReadAtLeast(destination, destination.Length, throwOnEndOfStream: false) == destination.Length
                    && gzip.ReadByte() < 0;
            }
            catch (InvalidDataException)
            {
                return false;
            }
        }
    }
}
