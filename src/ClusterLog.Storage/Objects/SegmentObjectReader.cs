using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ClusterLog.Raft;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Records;
using static ClusterLog.Storage.Objects.SegmentObjectFormat;

namespace ClusterLog.Storage.Objects;

/// <summary>
/// Reads a segment object block by block. Thread safe. Corruption, truncation and a wrong encryption key throw an
/// <see cref="InvalidDataException"/> that names the object.
/// </summary>
internal sealed class SegmentObjectReader(IObjectStore store, string key, BlockInfo[] blocks, bool isEncrypted, DataCipher? cipher)
{
    // One request gets the footer and the index of up to 511 blocks.
    private const int TailBytes = 16 << 10;
    private const int VerifyBytes = 5 << 20;

    public BlockInfo[] Blocks => blocks;

    public bool IsEncrypted => isEncrypted;

    /// <summary>Loads the index. The size and the checksum are those that the writer returned.</summary>
    public static async Task<SegmentObjectReader> OpenAsync(
        IObjectStore store, string key, long sizeBytes, uint checksum, DataCipher? cipher, CancellationToken cancellationToken)
    {
        Require(sizeBytes >= FooterBytes, key, "it is too short");
        var length = (int)Math.Min(sizeBytes, TailBytes);
        var tail = new byte[length + 1];
        Require(await store.ReadAsync(key, sizeBytes - length, tail, cancellationToken) == length, key, $"its size is not {sizeBytes} bytes");
        var footer = MemoryMarshal.Read<Footer>(tail.AsSpan(length - FooterBytes));
        var indexBytes = ((long)footer.BlockCount * BlockInfoBytes) + FooterBytes;
        Require(footer.Signature == Magic && footer.BlockCount >= 0 && indexBytes <= Math.Min(sizeBytes, AllocationBytesMax), key, "invalid footer");
        Require(footer.FormatVersion == SegmentObjectFormat.Version, key, $"unknown format version {footer.FormatVersion}");
        if (indexBytes > length)
        {
            tail = new byte[length = (int)indexBytes];
            await store.ReadAsync(key, sizeBytes - length, tail, cancellationToken);
        }

        var index = tail.AsSpan(length - (int)indexBytes, (int)indexBytes);
        Require(footer.Checksum == checksum && Crc32C.Compute(index[..^sizeof(uint)]) == checksum, key, "checksum mismatch in the index");
        var blocks = MemoryMarshal.Cast<byte, BlockInfo>(index[..^FooterBytes]).ToArray();
        Require(blocks.All(static block => block is { Position: >= 0, Length: > 0 and <= AllocationBytesMax }), key, "invalid index");
        Require(blocks.Zip(blocks.Skip(1)).All(static pair => pair.First.Position + pair.First.Length == pair.Second.Position), key, "invalid index");
        return new SegmentObjectReader(store, key, blocks, footer.IsEncrypted != 0, cipher);
    }

    /// <summary>Reads all entries. A payload is valid until the next entry is requested.</summary>
    public async IAsyncEnumerable<LogEntry> ReadAllAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var block in blocks)
        {
            var buffer = ObjectBuffers.Pool.Rent(block.Length);
            try
            {
                foreach (var entry in await ReadBlocksAsync([block], buffer, cancellationToken))
                {
                    yield return entry;
                }
            }
            finally
            {
                ObjectBuffers.Pool.Return(buffer);
            }
        }
    }

    /// <summary>Downloads every block and compares its checksum. Needs no encryption key.</summary>
    public async Task VerifyAsync(CancellationToken cancellationToken)
    {
        for (int first = 0, count; first < blocks.Length; first += count)
        {
            var start = blocks[first].Position;
            count = Math.Max(1, blocks.Skip(first).TakeWhile(block => block.Position + block.Length - start <= VerifyBytes).Count());
            var buffer = ObjectBuffers.Pool.Rent(Math.Max(VerifyBytes, blocks[first].Length));
            try
            {
                await DownloadAsync(blocks[first..(first + count)], buffer, cancellationToken);
            }
            finally
            {
                ObjectBuffers.Pool.Return(buffer);
            }
        }
    }

    /// <summary>Reads adjacent <see cref="Blocks"/> in one request. The payloads point into <paramref name="buffer"/>.</summary>
    public async Task<List<LogEntry>> ReadBlocksAsync(BlockInfo[] adjacent, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        await DownloadAsync(adjacent, buffer, cancellationToken);
        var entries = new List<LogEntry>();
        foreach (var block in adjacent)
        {
            Parse(isEncrypted ? Decrypt(buffer[..block.Length], block.Position) : buffer[..block.Length], entries);
            buffer = buffer[block.Length..];
        }

        return entries;
    }

    private void Parse(Memory<byte> rest, List<LogEntry> entries)
    {
        while (!rest.IsEmpty)
        {
            Require(MemoryMarshal.TryRead(rest.Span, out EntryHeader at) && (uint)at.Length <= rest.Length - EntryHeaderBytes, key, "invalid entry");
            var payload = rest.Slice(EntryHeaderBytes, at.Length);
            entries.Add(new LogEntry(new(at.Index), new(at.Term), (EntryKind)at.Kind, at.BaseOffset, at.OffsetCount, at.MaxTimestamp, payload));
            rest = rest[(EntryHeaderBytes + at.Length)..];
        }
    }

    private async Task DownloadAsync(BlockInfo[] adjacent, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var rest = buffer[..await store.ReadAsync(key, adjacent[0].Position, buffer[..adjacent.Sum(static block => block.Length)], cancellationToken)];
        foreach (var block in adjacent)
        {
            Require(rest.Length >= block.Length && Crc32C.Compute(rest.Span[..block.Length]) == block.Checksum, key, $"checksum mismatch at byte {block.Position}");
            rest = rest[block.Length..];
        }
    }

    private Memory<byte> Decrypt(Memory<byte> stored, long position)
    {
        try
        {
            Require(DataCipher.Require(cipher).TryDecrypt(stored.Span, CipherContext(key, position)), key, "authentication failed");
            return stored[..^DataCipher.OverheadBytes];
        }
        catch (DataDirectoryException error)
        {
            throw new InvalidDataException($"Object {key} is encrypted with a key that was not provided.", error);
        }
    }

    private static void Require(bool condition, string key, string problem)
    {
        if (!condition)
        {
            throw new InvalidDataException($"Object {key} is corrupt: {problem}.");
        }
    }
}
