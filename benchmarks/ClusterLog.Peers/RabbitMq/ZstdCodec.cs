using System.Buffers;
using System.Buffers.Binary;
using RabbitMQ.Stream.Client;
using ZstdSharp;

namespace ClusterLog.Peers.RabbitMq;

/// <summary>zstd for sub-entry batches. The stream client itself includes only gzip.</summary>
internal sealed class ZstdCodec : ICompressionCodec
{
    private const int Level = 3;
    private static readonly ThreadLocal<Compressor> Compressors = new(() => new Compressor(Level));
    private static readonly ThreadLocal<Decompressor> Decompressors = new(() => new Decompressor());

    private byte[] _compressed = [];

    public int CompressedSize => _compressed.Length;

    public int UnCompressedSize { get; private set; }

    public int MessagesCount { get; private set; }

    public CompressionType CompressionType => CompressionType.Zstd;

    public void Compress(List<Message> messages)
    {
        (MessagesCount, UnCompressedSize) = (messages.Count, messages.Sum(message => sizeof(int) + message.Size));
        var buffer = ArrayPool<byte>.Shared.Rent(UnCompressedSize + Compressor.GetCompressBound(UnCompressedSize));
        var rest = buffer.AsSpan();
        foreach (var message in messages)
        {
            BinaryPrimitives.WriteInt32BigEndian(rest, message.Size);
            rest = rest[(sizeof(int) + message.Write(rest[sizeof(int)..]))..];
        }

        _compressed = rest[..Compressors.Value!.Wrap(buffer.AsSpan(0, UnCompressedSize), rest)].ToArray();
        ArrayPool<byte>.Shared.Return(buffer);
    }

    public int Write(Span<byte> span)
    {
        _compressed.CopyTo(span);
        return _compressed.Length;
    }

    public ReadOnlySequence<byte> UnCompress(ReadOnlySequence<byte> source, uint dataLen, uint unCompressedDataSize)
    {
        var plain = GC.AllocateUninitializedArray<byte>((int)unCompressedDataSize);
        Decompressors.Value!.Unwrap(source.Slice(0, dataLen).ToArray().AsSpan(), plain.AsSpan());
        return new ReadOnlySequence<byte>(plain);
    }
}
