using System.Buffers;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>Goes through leases by offset, and collects the batches that hold their records, as far as there is room.</summary>
/// <param name="leases">By offset; none overlap.</param>
/// <param name="bytesMax">Of batches; the first one comes whatever its size.</param>
internal sealed class LeaseCursor(IReadOnlyList<QueueLease> leases, int bytesMax)
{
    private readonly List<ReadOnlySequence<byte>> _batches = [];
    private readonly List<QueueLease> _given = [];
    private long _bytes;
    private bool _isFull;

    // The next lease, and how many of its records have been passed.
    private int _next;
    private int _passed;

    /// <summary>Whether Kafka batches will be converted, and so count with their size in the native format.</summary>
    public bool NeedsNativeBatches { get; init; }

    /// <summary>The first record that is still to be found; null at the end, and where there is no more room.</summary>
    public long? Offset => _isFull || _next == leases.Count ? null : leases[_next].First + _passed;

    /// <summary>The offsets of all records that are still to be found.</summary>
    public IEnumerable<long> Offsets
    {
        get
        {
            for (var lease = _next; lease < leases.Count; lease++)
            {
                var first = leases[lease].First + (lease == _next ? _passed : 0);
                for (var offset = first; offset < End(leases[lease]); offset++)
                {
                    yield return offset;
                }
            }
        }
    }

    /// <summary>How many records follow each other from there on.</summary>
    public long Count
    {
        get
        {
            var (lease, first) = (_next, leases[_next].First + _passed);
            while (lease + 1 < leases.Count && leases[lease + 1].First == End(leases[lease]))
            {
                lease++;
            }

            return End(leases[lease]) - first;
        }
    }

    /// <summary>The bytes that there is room for.</summary>
    public int BytesLeft => (int)Math.Clamp(bytesMax - _bytes, 1, int.MaxValue);

    /// <summary>Takes from committed entries, in their order, what is leased of them.</summary>
    /// <returns>Whether any was taken as it is, so that their memory is still needed.</returns>
    public bool Take(IReadOnlyList<LogEntry> entries)
    {
        var isNeeded = false;
        for (var i = 0; i < entries.Count && Offset is { } first; i++)
        {
            if (entries[i].Kind == EntryKind.Data && entries[i].NextOffset > first)
            {
                isNeeded |= Take(entries[i], entries[i].OffsetCount, LeasedOf(entries[i], first));
            }
        }

        return isNeeded;
    }

    /// <summary>Takes what is leased of the next batch from an excerpt of it; false where that lacks any of it.</summary>
    public bool TryTake(BatchExcerpt excerpt)
    {
        var leased = LeasedOf(excerpt.Entry, Offset!.Value);
        if (excerpt.Entry.Payload.IsEmpty || !leased.TrueForAll(range => excerpt.Covers(range.First, range.End)))
        {
            return false;
        }

        Take(excerpt.Entry, excerpt.Offsets.Length, leased);
        return true;
    }

    /// <summary>Takes batches that consist of all leased records below an offset.</summary>
    /// <param name="isLast">Whether there is no room for more.</param>
    public void TakeSpilled(IReadOnlyList<LogEntry> entries, long end, bool isLast)
    {
        for (var i = 0; i < entries.Count && Offset is { } first; i++)
        {
            var leased = LeasedOf(entries[i], first);
            if (leased[^1].End > end && !isLast)
            {
                // An answer has each batch once, so the log has to give all that is leased of this one.
                return;
            }

            leased.RemoveAll(range => range.First >= end);
            leased[^1] = (leased[^1].First, Math.Min(end, leased[^1].End));
            Take(entries[i], records: 0, leased);
        }

        _isFull |= isLast && entries.Count > 0;
    }

    /// <summary>Passes over records below an offset, which are deleted.</summary>
    public void PassTo(long offset)
    {
        while (Offset is { } first && first < offset)
        {
            Pass((int)Math.Min(offset - first, leases[_next].Count - _passed), into: null);
        }
    }

    /// <summary>What was found, and what was not.</summary>
    public LeaseRead ToRead()
    {
        List<QueueLease> surplus = [];
        while (_next < leases.Count)
        {
            Pass(leases[_next].Count - _passed, surplus);
        }

        return new LeaseRead(_batches, _given, surplus);
    }

    /// <summary>
    /// What a batch counts against a limit: its length, or its decompressed size if that is large. Otherwise one small
    /// response could expand to gigabytes in a gateway or a worker.
    /// </summary>
    public static int WeightOf(ReadOnlySpan<byte> batch) =>
        RecordBatchHeader.TryRead(batch, out var header) && header.PlainBytes > ProtocolLimits.RecordBytesMax
            ? Math.Max(header.PlainBytes, batch.Length)
            : batch.Length;

    private static long End(in QueueLease lease) => lease.First + lease.Count;

    private List<(long First, long End)> LeasedOf(LogEntry entry, long first)
    {
        List<(long First, long End)> leased = [];
        for (var lease = _next; lease < leases.Count && leases[lease].First < entry.NextOffset; lease++)
        {
            leased.Add((Math.Max(first, leases[lease].First), Math.Min(End(leases[lease]), entry.NextOffset)));
        }

        return leased;
    }

    private bool Take(LogEntry entry, int records, List<(long First, long End)> leased)
    {
        var end = leased[^1].End;

        // To cut takes the batch apart, and perhaps its decompression: whole ones leave as they are stored.
        var isWhole = 2 * leased.Sum(static range => range.End - range.First) >= records;
        var cut = isWhole ? null : CompactedBatch.TryExtract(entry.Payload, leased);
        if (cut?.Length > Math.Max(bytesMax, entry.Payload.Length))
        {
            // Decompressed, it might not fit into a frame.
            cut = null;
        }

        ReadOnlyMemory<byte> batch = cut ?? entry.Payload;
        var isConverted = NeedsNativeBatches && KafkaBatch.Is(batch.Span);
        var weight = isConverted ? KafkaBatch.NativeBytesMax(batch.Span) : WeightOf(batch.Span);
        if (_batches.Count > 0 && weight > BytesLeft)
        {
            _isFull = true;
            return false;
        }

        _batches.Add(new ReadOnlySequence<byte>(batch));
        _bytes += weight;
        while (Offset is { } next && next < end)
        {
            Pass((int)Math.Min(end - next, leases[_next].Count - _passed), _given);
        }

        return cut is null;
    }

    private void Pass(int count, List<QueueLease>? into)
    {
        var lease = leases[_next];
        into?.Add(lease with { First = lease.First + _passed, Count = count });
        _passed += count;
        if (_passed == lease.Count)
        {
            (_next, _passed) = (_next + 1, 0);
        }
    }
}
