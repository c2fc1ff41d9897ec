using System.Buffers;

namespace ClusterLog.Links.KafkaSources;

/// <summary>Owns the pooled memory of one fetch's converted batches.</summary>
internal sealed class BatchArena : IDisposable
{
    private const int ChunkBytesMin = 4 << 10;
    private const int ChunkBytesMax = 1 << 20;

    private readonly List<byte[]> _chunks = [];
    private Memory<byte> _free;

    /// <summary>The bytes that were taken.</summary>
    public long Bytes { get; private set; }

    public Memory<byte> Take(int count)
    {
        if (_free.Length < count)
        {
            var chunkBytes = (int)Math.Clamp(Bytes, ChunkBytesMin, ChunkBytesMax);
            _chunks.Add(ArrayPool<byte>.Shared.Rent(Math.Max(count, chunkBytes)));
            _free = _chunks[^1];
        }

        var taken = _free[..count];
        _free = _free[count..];
        Bytes += count;
        return taken;
    }

    public void Dispose()
    {
        _chunks.ForEach(static chunk => ArrayPool<byte>.Shared.Return(chunk));
        _chunks.Clear();
        _free = default;
    }
}
