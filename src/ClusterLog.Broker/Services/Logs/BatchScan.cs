using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Logs;

/// <summary>A stored batch with the time of its ids, and the wanted offsets in it.</summary>
internal readonly record struct ScannedBatch(LogEntry Entry, long Time, List<(long First, long End)> Wanted);

/// <summary>Reads the batches that hold some offsets, from any tier, and works out their ids. Used once.</summary>
/// <param name="request">Takes the budget of large responses before the scan keeps a large batch.</param>
/// <param name="ranges">Ascending, and below the view's end.</param>
internal sealed class BatchScan(ServiceRequest request, LogView view, IReadOnlyList<(long First, long End)> ranges)
{
    /// <summary>A scan ends early once it has read this much.</summary>
    private const int ScanBytesMax = 8 << 20;

    private const int ReadBytesMax = 1 << 20;

    /// <summary>The least that is read while more ranges follow, since those are often near.</summary>
    private const int ReadAheadBytes = 32 << 10;

    private const int BytesPerRead = 4 << 10;

    private readonly IdSearch _search = new(request.Services, view.Address);
    private (long NextOffset, long Time) _previous = (-1, 0);
    private int _index;

    /// <summary>The first wanted offset that it has not passed; <see cref="long.MaxValue"/> at the end.</summary>
    public long Position { get; private set; } = ranges.Count > 0 ? ranges[0].First : long.MaxValue;

    /// <summary>What it has read, with a charge for each read.</summary>
    public long ScannedBytes { get; private set; }

    /// <summary>Passes at least one offset. A batch is valid until the next one. Deleted offsets are skipped.</summary>
    public async IAsyncEnumerable<ScannedBatch> ReadAsync()
    {
        var reader = request.Services.ColdFetches.Leases;
        while (_index < ranges.Count && ScannedBytes < ScanBytesMax)
        {
            using var memory = reader.NewBuffers();
            var before = Position;
            var (start, entries) = await reader.ReadFromAsync(view.Address, Position, NextReadBytes(), memory);
            var bytes = entries.Sum(static entry => (long)entry.Payload.Length);
            if (!request.TryReserveLarge(bytes, ProtocolLimits.LargeBytesMin))
            {
                // The batch would stay in memory while its id is looked up, and any number of scans can wait for that.
                memory.Dispose();
                await request.ReserveLargeAsync(bytes);
                continue;
            }

            ScannedBytes += BytesPerRead + bytes;
            PassTo(start);
            foreach (var entry in entries.Where(static entry => entry.Kind == EntryKind.Data))
            {
                if (await TakeAsync(entry) is { } batch)
                {
                    yield return batch;
                }
            }

            if (Position == before)
            {
                throw new BrokerException(ErrorCode.TooManyRequests, $"{view.Address} was cut during the read.");
            }
        }
    }

    /// <summary>The wanted offsets of a batch that have a committed record.</summary>
    public List<(long First, long End)> FindRecords(ScannedBatch batch)
    {
        _ = RecordBatchHeader.TryRead(batch.Entry.Payload.Span, out var header);
        if (header.RecordCount == 0 || view.Aborted.Contains(batch.Entry.BaseOffset))
        {
            return [];
        }

        if (header.RecordCount == header.OffsetCount)
        {
            return batch.Wanted;
        }

        using var memory = new RecordMemory();
        var kept = new List<(long, long)>();
        var opened = RecordBatchReader.TryOpen(batch.Entry.Payload, memory, out var reader);
        while (opened.IsValid && reader.TryRead(out var record))
        {
            OffsetRanges.Append(kept, record.Offset, record.Offset + 1);
        }

        return opened.IsValid && reader.Error is null
            ? [.. OffsetRanges.Intersect(batch.Wanted, kept)]
            : throw Unreadable(batch);
    }

    public BrokerException Unreadable(ScannedBatch batch) => new(
        ErrorCode.InvalidBatch, $"The batch at offset {batch.Entry.BaseOffset} of {view.Address} cannot be read.");

    private int NextReadBytes()
    {
        var bytes = Math.Min(ranges[_index].End - Position, ReadBytesMax) * view.RecordBytes;
        return (int)Math.Clamp(bytes, _index + 1 < ranges.Count ? ReadAheadBytes : 1, ReadBytesMax);
    }

    private async ValueTask<ScannedBatch?> TakeAsync(LogEntry entry)
    {
        var follows = entry.BaseOffset == _previous.NextOffset;
        var isWanted = Position < entry.NextOffset;
        var time = follows ? Math.Max(_previous.Time, entry.MaxTimestamp)
            : isWanted ? await _search.FindTimeAsync(Position, entry.MaxTimestamp)
            : 0;
        _previous = (time > 0 ? entry.NextOffset : -1, time);
        if (!isWanted)
        {
            return null;
        }

        var wanted = new List<(long First, long End)>();
        while (Position < entry.NextOffset)
        {
            wanted.Add((Position, Math.Min(ranges[_index].End, entry.NextOffset)));
            PassTo(wanted[^1].End);
        }

        // Without a time, the batch was deleted meanwhile.
        return time > 0 ? new(entry, time, wanted) : null;
    }

    private void PassTo(long offset)
    {
        while (_index < ranges.Count && ranges[_index].End <= offset)
        {
            _index++;
        }

        Position = _index < ranges.Count ? Math.Max(Math.Max(Position, offset), ranges[_index].First) : long.MaxValue;
    }
}
