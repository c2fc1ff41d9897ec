using System.Runtime.InteropServices;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>Records of a <see cref="Timetable"/> in their order, in blocks of its file, which are free again once they are passed.</summary>
internal sealed class TimetableRun
{
    private readonly TimetableBlocks _blocks;
    private readonly Queue<TimetableBlock> _chain = new();

    // The first block, while records are being taken, and how many of its records are.
    private SortedRecord[]? _front;
    private int _passed;

    /// <summary>Writes records: at least one, in their order.</summary>
    public TimetableRun(TimetableBlocks blocks, IStorageFile file, List<SortedRecord> records)
    {
        (_blocks, Count, First) = (blocks, records.Count, records[0].Rank);
        for (var first = 0; first < Count; first += TimetableBlocks.RecordsMax)
        {
            var count = Math.Min(TimetableBlocks.RecordsMax, Count - first);
            _chain.Enqueue(blocks.Write(file, CollectionsMarshal.AsSpan(records).Slice(first, count)));
        }
    }

    /// <summary>How many records are left.</summary>
    public int Count { get; private set; }

    /// <summary>The next one's place, while any is left.</summary>
    public DueRank First { get; private set; }

    /// <summary>Takes the next record out.</summary>
    public SortedRecord Take(IStorageFile file)
    {
        var record = Front(file)[_passed++];
        if (_passed == _chain.Peek().Count)
        {
            _blocks.Free(_chain.Dequeue());
            (_front, _passed) = (null, 0);
        }

        First = --Count > 0 ? Front(file)[_passed].Rank : DueRank.Never;
        return record;
    }

    /// <summary>No more are taken for now: none stays in memory.</summary>
    public void Rest() => _front = null;

    private SortedRecord[] Front(IStorageFile file) => _front ??= _blocks.Read(file, _chain.Peek());
}
