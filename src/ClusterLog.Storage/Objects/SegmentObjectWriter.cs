using System.Buffers;
using System.Runtime.InteropServices;
using ClusterLog.Raft;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Records;
using static ClusterLog.Storage.Objects.SegmentObjectFormat;

namespace ClusterLog.Storage.Objects;

/// <summary>Streams entries into a segment object, holding one block in memory.</summary>
internal sealed class SegmentObjectWriter
{
    private readonly List<BlockInfo> _index = [];
    private readonly string _key;
    private readonly DataCipher? _cipher;
    private byte[] _block = ObjectBuffers.Pool.Rent(BlockBytes);
    private int _length;
    private long _blockTimestamp = long.MinValue;
    private SegmentObjectInfo _info = new(0, 0, long.MinValue, 0, 0);

    private SegmentObjectWriter(string key, DataCipher? cipher) => (_key, _cipher) = (key, cipher);

    /// <summary>Stores entries, which are in offset order and may have gaps. Each is copied before the next is requested.</summary>
    public static async Task<SegmentObjectInfo> WriteAsync(
        IObjectStore store, string key, IAsyncEnumerable<LogEntry> entries, DataCipher? cipher, CancellationToken cancellationToken)
    {
        var writer = new SegmentObjectWriter(key, cipher);
        try
        {
            await store.PutAsync(key, writer.EncodeAsync(entries), cancellationToken);
            return writer._info;
        }
        finally
        {
            ObjectBuffers.Pool.Return(writer._block);
        }
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> EncodeAsync(IAsyncEnumerable<LogEntry> entries)
    {
        await foreach (var entry in entries)
        {
            var needed = EntryHeaderBytes + entry.Payload.Length + DataCipher.OverheadBytes;
            if (_length > 0 && _length + needed > BlockBytes)
            {
                yield return SealBlock();
            }

            if (needed > _block.Length)
            {
                ArgumentOutOfRangeException.ThrowIfGreaterThan(needed, AllocationBytesMax);
                ObjectBuffers.Pool.Return(Interlocked.Exchange(ref _block, ObjectBuffers.Pool.Rent(needed)));
            }

            Append(entry);
        }

        if (_length > 0)
        {
            yield return SealBlock();
        }

        yield return EncodeIndex();
    }

    private void Append(LogEntry entry)
    {
        var baseOffset = _index.Count == 0 && _length == 0 ? entry.BaseOffset : _info.BaseOffset;
        MemoryMarshal.Write(_block.AsSpan(_length), new EntryHeader(
            entry.Index.Value, entry.Term.Value, entry.BaseOffset, entry.MaxTimestamp, entry.OffsetCount, entry.Payload.Length, (byte)entry.Kind));
        entry.Payload.CopyTo(_block.AsMemory(_length + EntryHeaderBytes));
        _length += EntryHeaderBytes + entry.Payload.Length;
        _blockTimestamp = Math.Max(_blockTimestamp, entry.MaxTimestamp);
        _info = _info with { BaseOffset = baseOffset, NextOffset = entry.NextOffset };
    }

    private Memory<byte> SealBlock()
    {
        _cipher?.Encrypt(_block.AsSpan(0, _length), _block, CipherContext(_key, _info.SizeBytes));
        var stored = _block.AsMemory(0, _length + (_cipher is null ? 0 : DataCipher.OverheadBytes));
        _index.Add(new BlockInfo(_info.SizeBytes, _info.NextOffset, _blockTimestamp, stored.Length, Crc32C.Compute(stored.Span)));
        _info = _info with { SizeBytes = _info.SizeBytes + stored.Length, MaxTimestamp = Math.Max(_info.MaxTimestamp, _blockTimestamp) };
        (_length, _blockTimestamp) = (0, long.MinValue);
        return stored;
    }

    private byte[] EncodeIndex()
    {
        byte[] bytes = [.. MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(_index)), .. new byte[FooterBytes]];
        var footer = new Footer(Magic, SegmentObjectFormat.Version, (ushort)(_cipher is null ? 0 : 1), _index.Count, 0);
        MemoryMarshal.Write(bytes.AsSpan(^FooterBytes), footer);
        _info = _info with { SizeBytes = _info.SizeBytes + bytes.Length, Checksum = Crc32C.Compute(bytes.AsSpan(..^sizeof(uint))) };
        MemoryMarshal.Write(bytes.AsSpan(^sizeof(uint)), _info.Checksum);
        return bytes;
    }
}

/// <summary>Buffers for transfers. The shared pool would keep one of these large arrays per thread.</summary>
internal static class ObjectBuffers
{
    public static ArrayPool<byte> Pool { get; } = ArrayPool<byte>.Create(16 << 20, maxArraysPerBucket: 8);
}
