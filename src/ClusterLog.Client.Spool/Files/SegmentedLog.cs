using System.Buffers;
using System.Collections.Concurrent;
using System.Globalization;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Client.Spool.Files;

/// <summary>
/// The spool's records, in segments named after their first sequence number. DotNext keeps every page of an open log in memory, so
/// only the oldest and the newest segment are open. One writer and one reader may work concurrently.
/// </summary>
internal sealed class SegmentedLog(SpoolDirectory directory) : IAsyncDisposable
{
    private readonly SemaphoreSlim _tailGate = new(1);
    private readonly ConcurrentQueue<(long First, long End)> _sealed = new();
    private Segment? _head;
    private Segment? _tail;

    public long End => _tail!.End;

    /// <summary>Bytes that were pending when the log was opened.</summary>
    public long RecoveredBytes { get; private set; }

    /// <summary>Verifies that all pending records are intact and contiguous.</summary>
    public async Task RecoverAsync(CancellationToken cancellationToken)
    {
        var (forwarded, starts) = (directory.State.Forwarded, ListSegments());
        var oldest = starts.FindLastIndex(first => first <= forwarded);
        if (oldest < 0)
        {
            throw new SpoolCorruptException(directory.SegmentsPath, $"the segment with record {forwarded} is missing");
        }

        foreach (var first in starts[oldest..])
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_tail is not null)
            {
                RequireEnd(End == first, first);
                await _tail.DisposeAsync().ConfigureAwait(false);
            }

            _tail = await Segment.OpenAsync(PathOf(first), first).ConfigureAwait(false);
            RecoveredBytes += _tail.BytesFrom(forwarded);
        }

        RequireEnd(End >= directory.EndMin, directory.EndMin);
        _tail!.PrepareForAppends();
        starts.Zip(starts.Skip(1)).ToList().ForEach(_sealed.Enqueue);
        await ReclaimAsync(forwarded).ConfigureAwait(false);
    }

    /// <summary>Appends a group durably. After an exception the log must be reopened.</summary>
    public async ValueTask AppendAsync(ReadOnlyMemory<byte> records, int count, long time)
    {
        await _tailGate.WaitAsync().ConfigureAwait(false);
        try
        {
            if (!_tail!.HasRoom(records.Length))
            {
                var full = _tail;
                _tail = await Segment.OpenAsync(PathOf(End), End).ConfigureAwait(false);
                await full.DisposeAsync().ConfigureAwait(false);
                _tail.PrepareForAppends();
                _sealed.Enqueue((full.First, full.End));
            }

            await _tail.AppendAsync(records, count, time).ConfigureAwait(false);
            directory.MarkEnd(End);
        }
        finally
        {
            _tailGate.Release();
        }
    }

    /// <summary>Reads from the oldest pending record on, within one segment, as <see cref="Segment.ReadAsync"/> does.</summary>
    public async ValueTask<long> ReadAsync(long first, long end, int bytesMax, ArrayBufferWriter<byte> output)
    {
        await _tailGate.WaitAsync().ConfigureAwait(false);
        try
        {
            if (first >= _tail!.First)
            {
                return await _tail.ReadAsync(first, end, bytesMax, output).ConfigureAwait(false);
            }
        }
        finally
        {
            _tailGate.Release();
        }

        await ReclaimAsync(first).ConfigureAwait(false);
        var start = _sealed.First().First;
        _head ??= await Segment.OpenAsync(PathOf(start), start).ConfigureAwait(false);
        return await _head.ReadAsync(first, end, bytesMax, output).ConfigureAwait(false);
    }

    /// <summary>Deletes the sealed segments before a position that is saved as forwarded. Recovery finishes a partial deletion.</summary>
    public async ValueTask ReclaimAsync(long forwarded)
    {
        while (_sealed.TryPeek(out var segment) && segment.End <= forwarded)
        {
            await Segment.CloseAsync(_head).ConfigureAwait(false);
            _head = null;
            Directory.Delete(PathOf(segment.First), recursive: true);
            _sealed.TryDequeue(out _);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Segment.CloseAsync(_head).ConfigureAwait(false);
        await Segment.CloseAsync(_tail).ConfigureAwait(false);
        _tailGate.Dispose();
    }

    private List<long> ListSegments()
    {
        DiskSync.CreateDirectory(directory.SegmentsPath);
        var starts = new List<long>();
        foreach (var path in Directory.EnumerateDirectories(directory.SegmentsPath).Order(StringComparer.Ordinal))
        {
            if (long.TryParse(Path.GetFileName(path), NumberStyles.None, CultureInfo.InvariantCulture, out var first) && path == PathOf(first))
            {
                starts.Add(first);
            }
        }

        return starts.Count == 0 && directory.EndMin == 0 ? [0] : starts;
    }

    private void RequireEnd(bool isRight, long expected)
    {
        if (!isRight)
        {
            throw new SpoolCorruptException(
                PathOf(_tail!.First), $"records end at {End} instead of {expected}, so its checkpoint is damaged or the next segment is missing");
        }
    }

    private string PathOf(long first) => Path.Combine(directory.SegmentsPath, first.ToString("D20", CultureInfo.InvariantCulture));
}
