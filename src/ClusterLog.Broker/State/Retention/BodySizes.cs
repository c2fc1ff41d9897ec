using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// A lower bound for the size of records' values, without keys, headers and framing. It is derived from the log, which
/// it reads once. It includes uncommitted records, so it is valid for one term of the leader. Owned by the shard.
/// </summary>
internal sealed class BodySizes(IRetentionHost partition)
{
    private const int ReadBytesMax = 1 << 20;

    /// <summary>Bounds the memory: smaller records than this fraction of the limit share a point.</summary>
    private const int PointsPerLimit = 4_096;

    // The total size of the values that were read below each offset, ascending.
    private readonly List<(long Offset, long Total)> _points = [];
    private int _pruneAt = PointsPerLimit;
    private long _step = 1;
    private long _total;
    private long _readTo;
    private bool _isReading;

    public Term Term { get; } = partition.Replica.Term;

    /// <summary>
    /// Reads the new records. Those on disk count as empty until they are read; then the partition's
    /// <see cref="IStateMachine.OnDue"/> runs.
    /// </summary>
    /// <param name="limit">The limit that sizes are compared with, which sets their precision.</param>
    public void Update(long limit)
    {
        _step = Math.Max(1, limit / PointsPerLimit);
        Read();
    }

    /// <summary>The values of a range of offsets have at least this many bytes.</summary>
    public long Within(long first, long end)
    {
        var (from, to) = (CountBelow(first), CountBelow(end + 1) - 1);
        return from < to ? _points[to].Total - _points[from].Total : 0;
    }

    private static Piece Parse(IReadOnlyList<LogEntry> entries)
    {
        using var memory = new RecordMemory();
        List<(long, int)> sizes = [];
        foreach (var entry in entries.Where(static entry => entry.Kind == EntryKind.Data))
        {
            var isReadable = RecordBatchReader.TryOpen(entry.Payload, memory, out var reader).IsValid;
            while (isReadable && reader.TryRead(out var record))
            {
                sizes.Add((record.Offset, record.Value?.Length ?? 0));
            }
        }

        return new Piece(sizes, entries.Count > 0 ? entries[^1].NextOffset : 0);
    }

    private int CountBelow(long offset) => ~_points.BinarySearch((offset, -1));

    private void Read()
    {
        var replica = partition.Replica;
        while (!_isReading)
        {
            var first = Math.Max(partition.Queues.DoneTo, Math.Max(partition.FirstWorkOffset, replica.Log.FirstOffset));
            _readTo = partition.Freed.Pass(Math.Max(_readTo, first));
            if (_readTo >= replica.Log.NextOffset)
            {
                return;
            }

            var (from, applied, entries) = (_readTo, replica.Applied, new List<LogEntry>());
            if (!replica.Log.TryReadFrom(from, replica.Log.LastIndex, ReadBytesMax, entries))
            {
                _isReading = true;
                replica.ReadCold(log => Parse(log.ReadFromOffset(from, applied, ReadBytesMax)), OnRead);
            }
            else if (!TryAdd(Parse(entries)))
            {
                return;
            }
        }
    }

    private void OnRead(Piece piece)
    {
        _isReading = false;
        if (partition.Replica.Leads && partition.Replica.Term == Term && TryAdd(piece))
        {
            Read();
            partition.Replica.CallAt(partition.Replica.NowMilliseconds);
        }
    }

    // False if the log was cut during the read. The next update tries again.
    private bool TryAdd(Piece piece)
    {
        if (piece.End <= _readTo)
        {
            return false;
        }

        foreach (var (offset, bytes) in piece.Sizes)
        {
            if (offset >= _readTo)
            {
                Add(offset, bytes);
            }
        }

        _readTo = piece.End;
        if (_points.Count > _pruneAt)
        {
            var (done, freed) = (partition.Queues.DoneTo, partition.Freed);
            _points.RemoveAll(point =>
                point.Offset < done || (freed.Contains(point.Offset) && freed.Contains(point.Offset - 1)));
            _pruneAt = Math.Max(PointsPerLimit, 2 * _points.Count);
        }

        return true;
    }

    private void Add(long offset, int bytes)
    {
        if (_points.Count == 0 || (bytes >= _step && _points[^1].Offset < offset))
        {
            _points.Add((offset, _total));
        }

        _total += bytes;
        if (_total - _points[^1].Total >= _step)
        {
            _points.Add((offset + 1, _total));
        }
    }

    private sealed record Piece(List<(long Offset, int Bytes)> Sizes, long End);
}
