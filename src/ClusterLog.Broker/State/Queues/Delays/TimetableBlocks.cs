using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Protocol.Batches;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>The blocks of a <see cref="Timetable"/>'s file. It grows only while none is free. Records lie in them as they do in memory.</summary>
/// <param name="cipher">Encrypts each block, because records hold hashes of keys; null for plaintext.</param>
internal sealed class TimetableBlocks(DataCipher? cipher)
{
    /// <summary>The records of a block: a page.</summary>
    public const int RecordsMax = 128;

    private readonly Stack<int> _free = new();
    private readonly int _overheadBytes = cipher is null ? 0 : DataCipher.OverheadBytes;
    private int _count;

    /// <summary>The records of a block.</summary>
    /// <exception cref="IOException">They are not what was written.</exception>
    public SortedRecord[] Read(IStorageFile file, TimetableBlock block)
    {
        Span<byte> bytes = stackalloc byte[StoredBytes(block.Count)];
        var crc = Crc32C.Compute(bytes[..file.ReadAt(PositionOf(block.Number), bytes)]);
        if (crc != block.Crc)
        {
            throw new IOException(
                $"Checksum mismatch in block {block.Number}: expected {block.Crc:x8}, found {crc:x8}.");
        }

        return cipher is null || cipher.TryDecrypt(bytes, "timetable"u8)
            ? MemoryMarshal.Cast<byte, SortedRecord>(bytes[..^_overheadBytes]).ToArray()
            : throw new IOException($"Block {block.Number} fails authentication.");
    }

    /// <summary>Writes up to <see cref="RecordsMax"/> records to a block that is free.</summary>
    public TimetableBlock Write(IStorageFile file, ReadOnlySpan<SortedRecord> records)
    {
        var number = _free.TryPop(out var free) ? free : _count++;
        Span<byte> bytes = stackalloc byte[StoredBytes(records.Length)];
        MemoryMarshal.AsBytes(records).CopyTo(bytes);
        cipher?.Encrypt(bytes[..^_overheadBytes], bytes, "timetable"u8);
        file.WriteAt(PositionOf(number), bytes);
        return new TimetableBlock(number, records.Length, Crc32C.Compute(bytes));
    }

    /// <summary>Nobody reads a block any more.</summary>
    public void Free(TimetableBlock block) => _free.Push(block.Number);

    private long PositionOf(int number) => (long)number * StoredBytes(RecordsMax);

    private int StoredBytes(int records) => (records * Unsafe.SizeOf<SortedRecord>()) + _overheadBytes;
}
