using System.Diagnostics;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Storage.Segments;

/// <content>
/// Group commit for segments: the entries of groups that wait side by side are written, synced together, and only then made known.
/// One by one, each sync would wait behind a write of the WAL, and a thousand busy partitions would fill the memory.
/// <para>Invariant: a group has one append at most that is not synced, and none between two calls of <see cref="RunOnce"/>.</para>
/// </content>
internal sealed partial class SegmentWriter
{
    // Each has a file open until all are synced, and keeps its entries in memory.
    private const int WritesTogetherMax = 64;
    private const long BytesTogetherMax = 32L << 20;

    private readonly List<LinkedListNode<SegmentWrite>> _together = [];
    private readonly List<SegmentAppend> _unsynced = [];
    private readonly SyncThreads _syncs;
    private long _unsyncedSince;

    // The head of the queue; where that is a write of entries, those right behind it too, unless room is short.
    private void PeekTogether()
    {
        lock (_gate)
        {
            _together.Clear();
            long bytes = 0;
            for (var node = _queue.First; node is not null && _together.Count < WritesTogetherMax; node = node.Next)
            {
                _together.Add(node);
                bytes += node.Value.Bytes;
                if (node.Value.Entries is null || node.Next?.Value.Entries is null || bytes >= BytesTogetherMax || _fullSince is not null)
                {
                    break;
                }
            }
        }
    }

    private void WriteBuffer(SegmentAppend append)
    {
        _unsyncedSince = _unsynced.Count == 0 ? Stopwatch.GetTimestamp() : _unsyncedSince;
        _unsynced.Add(append);
        append.Write(_disk, _buffer.Span[_first.._count]);
    }

    private void SyncAppends()
    {
        _syncs.Run(_unsynced, append => append.Sync(_disk));
        var timeOfEach = Stopwatch.GetElapsedTime(_unsyncedSince) / Math.Max(1, _unsynced.Count);
        foreach (var append in TakeAppends())
        {
            var (progress, builder, position) = append;
            _counters.SegmentWritten((int)(builder.FileLength - position), timeOfEach);
            _closed.Remove(progress.Group);
            _active[progress.Group] = builder;
            progress.Segments = append.Before.With(builder.ToSnapshot());
            EndSegmentWhenFull(progress, builder, position);
        }
    }

    // Their files are closed.
    private List<SegmentAppend> TakeAppends()
    {
        List<SegmentAppend> taken = [.. _unsynced];
        _unsynced.Clear();
        taken.ForEach(static append => append.Dispose());
        return taken;
    }
}
