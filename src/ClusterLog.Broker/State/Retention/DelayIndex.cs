using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Finds a partition's delayed records. It is derived from the log, which it reads once, and only as far as a limit has reached. So it
/// needs no worker or subscription, and covers records stored by any version. Owned by the group's shard.
/// </summary>
internal sealed class DelayIndex(IRetentionHost partition)
{
    private const int ReadBytesMax = 1 << 20;

    private readonly DelayedRanges _ranges = new();

    // No record at or above this offset is delayed. A restored state does not say which of its records are.
    private long _delaysEnd = partition.HighWatermark;
    private long _readTo;
    private long _wanted;
    private bool _isReading;

    /// <summary>No record at or above this offset has a delay.</summary>
    public long End => MayHaveFrom(0) ? _delaysEnd : 0;

    /// <summary>Whether a record at or above an offset may have a delay. Reads nothing.</summary>
    public bool MayHaveFrom(long offset) => Math.Max(offset, partition.DeliveriesFrom) < _delaysEnd;

    public void OnApplied(LogEntry entry, in RecordBatchHeader header)
    {
        if (DelayedRanges.HasDelays(entry.Payload, header))
        {
            _readTo = _readTo >= _delaysEnd ? entry.BaseOffset : _readTo;
            _delaysEnd = entry.NextOffset;
        }
    }

    /// <summary>
    /// Ascending ranges that cover the records of an offset range which are due at or after a time. Records still to be read from disk
    /// are included; the partition's <see cref="IStateMachine.OnDue"/> runs when they have been read.
    /// </summary>
    public IEnumerable<(long First, long End)> DueSince(long first, long end, long since)
    {
        end = Math.Min(end, _delaysEnd);
        if (end <= Math.Max(first, partition.DeliveriesFrom))
        {
            return [];
        }

        _wanted = Math.Max(_wanted, end);
        Read();
        var known = _ranges.DueSince(first, end, since);
        if (partition.Queues.Table.Delays is { DueTimes.Count: > 0 } changed)
        {
            // A rescheduled record counts as delayed until the later of its two times.
            known = known.Concat(OffsetRanges.Except(changed.DueSince(first, end, since), known)).Order();
        }

        return _readTo < end ? known.TakeWhile(range => range.First < _readTo).Append((_readTo, end)) : known;
    }

    private static Piece Parse(IReadOnlyList<LogEntry> entries)
    {
        var ranges = new DelayedRanges();
        foreach (var entry in entries)
        {
            ranges.Add(entry);
        }

        return new Piece(ranges, entries.Count > 0 ? entries[^1].NextOffset : 0);
    }

    private void Read()
    {
        var replica = partition.Replica;
        while (!_isReading)
        {
            _readTo = partition.Freed.Pass(Math.Max(_readTo, Math.Max(partition.FirstWorkOffset, partition.DeliveriesFrom)));
            if (_readTo >= _wanted)
            {
                return;
            }

            var (from, upTo, entries) = (_readTo, replica.Applied, new List<LogEntry>());
            if (partition.RemoteAt(from)?.Find(from) is { } segment)
            {
                // Retention must not depend on the object store, so the whole object counts as delayed.
                _ranges.Add(from, segment.NextOffset, segment.LatestDue);
                _readTo = segment.NextOffset;
            }
            else if (!replica.Log.TryReadFrom(from, upTo, ReadBytesMax, entries))
            {
                _isReading = true;
                replica.ReadCold(log => Parse(log.ReadFromOffset(from, upTo, ReadBytesMax)), OnRead);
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
        if (TryAdd(piece) && partition.Replica.Leads)
        {
            Read();
            partition.Replica.CallAt(partition.Replica.NowMilliseconds);
        }
    }

    // False if the log was cut during the read. The next query tries again.
    private bool TryAdd(Piece piece)
    {
        if (piece.End <= _readTo)
        {
            return false;
        }

        _ranges.RemoveAll(range => range.End <= partition.StartOffset || partition.Freed.Pass(range.First) >= range.End);
        _ranges.Add(piece.Ranges);
        _readTo = piece.End;
        return true;
    }

    private sealed record Piece(DelayedRanges Ranges, long End);
}
