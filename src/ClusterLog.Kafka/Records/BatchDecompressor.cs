using System.IO.Compression;
using System.Runtime.InteropServices;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Compression;
using DotNext.Buffers;

namespace ClusterLog.Kafka.Records;

/// <summary>Decompresses the batches of one produce request. Kafka batches do not state their size, so it is checked as they grow.</summary>
internal sealed class BatchDecompressor : IDisposable
{
    /// <summary>Maximum for all batches of a request, which bounds its CPU time.</summary>
    public const int RequestBytesMax = 128 << 20;

    private const int ChunkBytes = 64 << 10;

    private readonly PoolingArrayBufferWriter<byte> _output = new(BufferPool.Bytes);
    private int _budget = RequestBytesMax;

    private int Room => Math.Min(ProtocolLimits.DecompressedBytesMax, _budget) - _output.WrittenCount;

    /// <summary>The result is valid until the next call.</summary>
    /// <exception cref="InvalidDataException">The data is corrupt.</exception>
    /// <exception cref="KafkaErrorException">It is too large, or the codec is unknown.</exception>
    public ReadOnlyMemory<byte> Decompress(CompressionType codec, ReadOnlyMemory<byte> data)
    {
        Action<ReadOnlyMemory<byte>> read = codec switch
        {
            CompressionType.Gzip => ReadGzip,
            CompressionType.Snappy => ReadSnappy,
            CompressionType.Lz4 => ReadLz4,
            CompressionType.Zstd => ReadZstd,
            _ => throw new KafkaErrorException(KafkaError.UnsupportedCompressionType, $"Compression codec {(int)codec} is unknown."),
        };
        _budget -= _output.WrittenCount;
        _output.Clear(reuseBuffer: true);
        Require(1);
        read(data);
        return _output.WrittenMemory;
    }

    public void Dispose() => _output.Dispose();

    private void ReadGzip(ReadOnlyMemory<byte> data)
    {
        _ = MemoryMarshal.TryGetArray(data, out var array);
        using var gzip = new GZipStream(new MemoryStream(array.Array!, array.Offset, array.Count), CompressionMode.Decompress);
        while (gzip.Read(_output.GetSpan(ChunkBytes)[..ChunkBytes]) is > 0 and var count)
        {
            _output.Advance(Require(count));
        }
    }

    private void ReadSnappy(ReadOnlyMemory<byte> data)
    {
        var bound = SnappyChunks.DecompressedBytesMaxOf(data.Span);
        Finish(SnappyChunks.Decompress(data.Span, Reserve(Require(bound))), bound, "a Snappy block is corrupt");
    }

    private void ReadLz4(ReadOnlyMemory<byte> data)
    {
        var bound = Lz4Frame.DecompressedBytesMaxOf(data.Span);
        Finish(Lz4Frame.Decompress(data.Span, Reserve(bound)), bound, "expected an LZ4 frame with independent blocks");
    }

    private void ReadZstd(ReadOnlyMemory<byte> data)
    {
        var bound = ZstdFrame.DecompressedBytesMaxOf(data.Span);
        Finish(ZstdFrame.Decompress(data.Span, Reserve(bound)), bound, "a Zstandard frame is corrupt");
    }

    private Span<byte> Reserve(long bound)
    {
        var room = (int)Math.Min(bound, Room);
        return _output.GetSpan(room)[..room];
    }

    // A failure counts against the budget with all the room that it had.
    private void Finish(int length, long bound, string problem)
    {
        if (length >= 0)
        {
            _output.Advance(length);
            return;
        }

        var room = (int)Math.Min(bound, Room);
        _output.Advance(room);
        Require(bound - room);
        throw new InvalidDataException(problem);
    }

    private int Require(long bytes) => bytes <= Room ? (int)bytes : throw new KafkaErrorException(
        KafkaError.MessageTooLarge,
        $"Decompressed, a batch may have {ProtocolLimits.DecompressedBytesMax} bytes and a request {RequestBytesMax}.");
}
