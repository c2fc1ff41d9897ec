using System.IO.Compression;
using Grpc.Net.Compression;

namespace ClusterLog.PubSub.Wire;

/// <summary>gRPC's gzip encoding, with a limit on what a message expands to.</summary>
internal sealed class BoundedGzip(int bytesMax) : ICompressionProvider
{
    public string EncodingName => "gzip";

    public Stream CreateCompressionStream(Stream stream, CompressionLevel? compressionLevel) =>
        new GZipStream(stream, compressionLevel ?? CompressionLevel.Fastest, leaveOpen: true);

    public Stream CreateDecompressionStream(Stream stream)
    {
        using var gzip = new GZipStream(stream, CompressionMode.Decompress);
        var (expanded, buffer) = (new MemoryStream(), new byte[16 << 10]);
        while (gzip.Read(buffer) is > 0 and var count)
        {
            if (expanded.Length + count > bytesMax)
            {
                throw Statuses.Invalid($"Request payload size exceeds the limit: {bytesMax} bytes.");
            }

            expanded.Write(buffer, 0, count);
        }

        expanded.Position = 0;
        return expanded;
    }
}
