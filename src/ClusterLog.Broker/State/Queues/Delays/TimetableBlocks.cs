using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Protocol.Batches;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>The blocks of a <see cref="Timetable"/>'s file. It grows only while none is free.</summary>
/// <remarks>Records with keys lie in them as they do in memory. Others are packed into half the bytes.</remarks>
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
        Span<byte> bytes = stackalloc byte[StoredBytes(block.Count, block.HasKeys)];
        var crc = Crc32C.Compute(bytes[..file.ReadAt(PositionOf(block.Number), bytes)]);
        if (crc != block.Crc)
        {
            throw new IOException(
                $"Checksum mismatch in block {block.Number}: expected {block.Crc:x8}, found {crc:x8}.");
        }

        if (cipher?.TryDecrypt(bytes, "timetable"u8) == false)
        {
            throw new IOException($"Block {block.Number} fails authentication.");
        }

        if (block.HasKeys)
        {
            return MemoryMarshal.Cast<byte, SortedRecord>(bytes[..^_overheadBytes]).ToArray();
        }

        var packed = MemoryMarshal.Cast<byte, PackedRecord>(bytes[..^_overheadBytes]);
        var records = new SortedRecord[block.Count];
        for (var i = 0; i < records.Length; i++)
        {
            var (offset, timeAndPriority) = packed[i];
            records[i] = new SortedRecord(offset, timeAndPriority >> 8, (byte)(timeAndPriority & 0xff));
        }

        return records;
    }

    /// <summary>Writes up to <see cref="RecordsMax"/> records to a block that is free.</summary>
    public TimetableBlock Write(IStorageFile file, ReadOnlySpan<SortedRecord> records)
    {
        var number = _free.TryPop(out var free) ? free : _count++;
        var hasKeys = false;
        foreach (var record in records)
        {
            hasKeys |= record.Key != 0;
        }

        Span<byte> bytes = stackalloc byte[StoredBytes(records.Length, hasKeys)];
        if (hasKeys)
        {
            MemoryMarshal.AsBytes(records).CopyTo(bytes);
        }
        else
        {
            var packed = MemoryMarshal.Cast<byte, PackedRecord>(bytes);
            for (var i = 0; i < records.Length; i++)
            {
                packed[i] = new PackedRecord(records[i].Offset, (records[i].NotBefore << 8) + records[i].Priority);
            }
        }

        cipher?.Encrypt(bytes[..^_overheadBytes], bytes, "timetable"u8);
        file.WriteAt(PositionOf(number), bytes);
        return new TimetableBlock(number, records.Length, Crc32C.Compute(bytes), hasKeys);
    }

    /// <summary>Nobody reads a block any more.</summary>
    public void Free(TimetableBlock block) => _free.Push(block.Number);

    private long PositionOf(int number) => (long)number * StoredBytes(RecordsMax, hasKeys: true);

    private int StoredBytes(int records, bool hasKeys) =>
        (records * (hasKeys ? Unsafe.SizeOf<SortedRecord>() : Unsafe.SizeOf<PackedRecord>())) + _overheadBytes;

    private readonly record struct PackedRecord(long Offset, long TimeAndPriority);
}
