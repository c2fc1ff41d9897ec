using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Finds a partition's unfinished records whose expiry time has passed. It keeps only the earliest expiry of each span of the log, and
/// reads the span again at that time. Derived from the log by the leader; owned by the group's shard.
/// </summary>
internal sealed class ExpiryIndex(IRetentionHost partition)
{
    private const int ReadBytesMax = 1 << 20;
    private const int ReadBytesPerRecord = 4 << 10;
    private const int ReadsPerSecondMax = 256;

    /// <summary>Beyond this, neighbouring spans merge.</summary>
    private const int SpansMax = 4_096;

    private readonly PriorityQueue<(long First, long End), long> _spans = new();

    // Invariant: an expiring record in this range is in Expired, in a span, or being read.
    private (long First, long End) _covered;
    private (long Second, int Count) _reads;
    private bool _isReading;

    /// <summary>The state that this index belongs to. A restored state needs a new index.</summary>
    public QueueTable Table { get; } = partition.Queues.Table;

    public OffsetSet Expired { get; } = new();

    /// <summary>When <see cref="Advance"/> has something to do, in Unix milliseconds.</summary>
    public long NextDue => _isReading ? 0 : _spans.TryPeek(out _, out var dueAt) ? dueAt : long.MaxValue;

    /// <summary>Reads the span that is due first, and has the partition called again if there are more.</summary>
    public void Advance()
    {
        var (first, second) = (Math.Max(partition.FirstWorkOffset, partition.Queues.DoneTo), partition.Replica.NowMilliseconds / 1_000);

        // A seek or a new subscription makes finished records unfinished again.
        Add(first, Math.Min(_covered.First, _covered.End), dueAt: 0);
        Add(_covered.End, Table.ExpiriesEnd, dueAt: 0);
        _covered = (first, Table.ExpiriesEnd);
        Expired.Remove(0, first);
        _reads = _reads.Second == second ? _reads : (second, 0);
        while (!_isReading && _reads.Count < ReadsPerSecondMax && NextDue <= partition.ConfirmedNow
            && _spans.TryDequeue(out var span, out var dueAt))
        {
            // Records that only the object store holds are checked when they are received.
            if (partition.Freed.Pass(Math.Max(Math.Max(first, span.First), partition.Replica.Log.FirstOffset)) is var start && start < span.End)
            {
                _reads.Count++;
                Read(start, span.End, dueAt);
                return;
            }
        }
    }

    private void Read(long first, long end, long dueAt)
    {
        var (replica, found, entries) =
            (partition.Replica, new ExpiredRecords(partition.ConfirmedNow), new List<LogEntry>());
        var (upTo, bytes) = (replica.Applied, (int)Math.Min(ReadBytesMax, (end - first) * ReadBytesPerRecord));
        _isReading = !replica.Log.TryReadFrom(first, upTo, bytes, entries);
        if (_isReading)
        {
            replica.ReadCold(log => Parse(log.ReadFromOffset(first, upTo, bytes)), OnRead);
        }
        else
        {
            OnRead(Parse(entries));
        }

        long Parse(IReadOnlyList<LogEntry> read)
        {
            var readTo = first;
            foreach (var entry in read.Where(entry => entry.Kind == EntryKind.Data && entry.BaseOffset < end))
            {
                found.Add(entry.Payload);
                readTo = Math.Min(end, entry.NextOffset);
            }

            return readTo;
        }

        void OnRead(long readTo)
        {
            Expired.Add(found.Offsets);
            Add(first, readTo, found.NextExpiry);
            Add(readTo, end, dueAt);
            if (NextDue <= partition.ConfirmedNow)
            {
                replica.CallSoon();
            }

            _isReading = false;
        }
    }

    private void Add(long first, long end, long dueAt)
    {
        if (first < end && dueAt != long.MaxValue)
        {
            _spans.Enqueue((first, end), dueAt);
        }

        if (_spans.Count > SpansMax)
        {
            var pairs = _spans.UnorderedItems.Where(span => span.Element.End > _covered.First).Order().Chunk(2).ToList();
            _spans.Clear();
            pairs.ForEach(pair => _spans.Enqueue((pair[0].Element.First, pair.Max(static one => one.Element.End)), pair.Min(static one => one.Priority)));
        }
    }
}
