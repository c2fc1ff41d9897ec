using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Protocol.Batches;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>The blocks of a <see cref="Timetable"/>'s file. It grows only while none is free. Records lie in them as they do in memory.</summary>
internal sealed class TimetableBlocks
{
    /// <summary>The records of a block: a page.</summary>
    public const int RecordsMax = 128;

    private readonly Stack<int> _free = new();
    private int _count;

    /// <summary>The records of a block.</summary>
    /// <exception cref="IOException">They are not what was written.</exception>
    public static SortedRecord[] Read(IStorageFile file, TimetableBlock block)
    {
        var records = new SortedRecord[block.Count];
        var bytes = MemoryMarshal.AsBytes(records.AsSpan());
        var crc = Crc32C.Compute(bytes[..file.ReadAt(PositionOf(block.Number), bytes)]);
        return crc == block.Crc
            ? records
            : throw new IOException($"Block {block.Number} was written with the checksum {block.Crc:x8}, and has {crc:x8}.");
    }

    /// <summary>Writes up to <see cref="RecordsMax"/> records to a block that is free.</summary>
    public TimetableBlock Write(IStorageFile file, ReadOnlySpan<SortedRecord> records)
    {
        var number = _free.TryPop(out var free) ? free : _count++;
        var bytes = MemoryMarshal.AsBytes(records);
        file.WriteAt(PositionOf(number), bytes);
        return new TimetableBlock(number, records.Length, Crc32C.Compute(bytes));
    }

    /// <summary>Nobody reads a block any more.</summary>
    public void Free(TimetableBlock block) => _free.Push(block.Number);

    private static long PositionOf(int number) => (long)number * RecordsMax * Unsafe.SizeOf<SortedRecord>();
}
