using ClusterLog.Protocol.Compression;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// Pooled memory that the records of compressed batches are decompressed into, one batch after the other: records that were
/// read from it are gone with the next batch. One thread at a time.
/// </summary>
internal sealed class RecordMemory : IDisposable
{
    private byte[] _array = [];

    /// <summary>So many bytes, which hold anything.</summary>
    public Memory<byte> Take(int count)
    {
        if (_array.Length < count)
        {
            Dispose();
            _array = BufferPool.Bytes.Rent(count);
        }

        return _array.AsMemory(0, count);
    }

    /// <summary>Compresses records into this memory, unless that saves nothing.</summary>
    /// <param name="compression">How, or none.</param>
    /// <param name="records">The records; afterwards perhaps their compressed block.</param>
    /// <returns>The bytes that the records had, if they are compressed; else 0.</returns>
    public int Compress(CompressionType compression, ref ReadOnlySpan<byte> records)
    {
        if (compression == CompressionType.None || records.IsEmpty)
        {
            return 0;
        }

        var (plainBytes, block) = (records.Length, Take(records.Length - 1));
        if (!RecordCompression.TryCompress(compression, records, block.Span, out var written))
        {
            return 0;
        }

        records = block.Span[..written];
        return plainBytes;
    }

    /// <summary>Gives the memory back; it may be used again afterwards.</summary>
    public void Dispose()
    {
        if (_array.Length > 0)
        {
            BufferPool.Bytes.Return(_array);
            _array = [];
        }
    }
}
