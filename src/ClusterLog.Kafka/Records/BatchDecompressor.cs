using System.Buffers.Binary;
using System.IO.Compression;
using System.Runtime.InteropServices;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Compression;
using DotNext.Buffers;
using K4os.Compression.LZ4;
using Snappier;

namespace ClusterLog.Kafka.Records;

/// <summary>Decompresses the batches of one produce request. Kafka batches do not state their size, so it is checked as they grow.</summary>
internal sealed class BatchDecompressor : IDisposable
{
    /// <summary>Maximum for all batches of a request, which bounds its CPU time.</summary>
    public const int RequestBytesMax = 128 << 20;

    private const int ChunkBytes = 64 << 10;
    private const int Lz4Magic = 0x04224D18;
    private const int Lz4RatioMax = 255;
    private const int XerialHeaderBytes = 16;

    private readonly PoolingArrayBufferWriter<byte> _output = new();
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

    // Java and Python send xerial's framing; librdkafka sends one raw block.
    private void ReadSnappy(ReadOnlyMemory<byte> data)
    {
        var isFramed = data.Span is [0x82, .. var rest] && rest.StartsWith("SNAPPY\0"u8);
        var reader = new KafkaReader(data);
        reader.Take(isFramed ? XerialHeaderBytes : 0);
        while (reader.Remaining > 0)
        {
            var block = reader.Take(isFramed ? reader.ReadInt32() : reader.Remaining).Span;
            var length = Require((uint)Snappy.GetUncompressedLength(block));
            var isValid = SnappyBlock.TryDecompress(block, _output.GetSpan(length)[..length]);
            _output.Advance(length);
            Check(isValid, "a Snappy block is corrupt");
        }
    }

    // The frame's checksums are skipped: the batch's CRC covers the same bytes.
    private void ReadLz4(ReadOnlyMemory<byte> data)
    {
        const int HasContentSize = 0x08, HasBlockChecksums = 0x10, FixedBits = 0xE1, Version1Independent = 0x60;
        var reader = new KafkaReader(data);
        var (magic, flags, sizeCode) = (reader.ReadInt32(), reader.ReadInt8(), (reader.ReadInt8() >> 4) & 7);
        Check(magic == Lz4Magic && (flags & FixedBits) == Version1Independent, "expected an LZ4 frame with independent blocks");
        reader.Take((flags & HasContentSize) != 0 ? 9 : 1);
        while (BinaryPrimitives.ReverseEndianness(reader.ReadInt32()) is not 0 and var header)
        {
            var block = reader.Take(header & int.MaxValue).Span;
            var room = header < 0 ? block.Length : (int)Math.Min(256 << (2 * sizeCode), (long)block.Length * Lz4RatioMax);
            var target = _output.GetSpan(room)[..room];

            // The decoder accepts a match with offset 0, which would expose what a pooled buffer held before.
            target.Clear();
            var length = header < 0 && block.TryCopyTo(target) ? block.Length : LZ4Codec.Decode(block, target);
            Check(length >= 0, "an LZ4 block is corrupt");
            _output.Advance(Require(length));
            reader.Take((flags & HasBlockChecksums) != 0 ? 4 : 0);
        }
    }

    private void ReadZstd(ReadOnlyMemory<byte> data)
    {
        var bound = ZstdFrame.DecompressedBytesMaxOf(data.Span);
        var room = (int)Math.Min(bound, Room);
        var length = ZstdFrame.Decompress(data.Span, _output.GetSpan(room)[..room]);
        _output.Advance(length < 0 ? room : length);
        Require(length < 0 ? bound - room : 0);
        Check(length >= 0, "a Zstandard frame is corrupt");
    }

    private int Require(long bytes) => bytes <= Room ? (int)bytes : throw new KafkaErrorException(
        KafkaError.MessageTooLarge,
        $"Decompressed, a batch may have {ProtocolLimits.DecompressedBytesMax} bytes and a request {RequestBytesMax}.");

    private static void Check(bool isValid, string problem)
    {
        if (!isValid)
        {
            throw new InvalidDataException(problem);
        }
    }
}
