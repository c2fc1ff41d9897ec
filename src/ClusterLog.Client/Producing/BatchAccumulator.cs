using ClusterLog.Client.Foundation;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using WireHeader = ClusterLog.Protocol.Batches.RecordHeader;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Collects one partition's records into batches: one that is open, and those that wait to be sent. Step 2 of a
/// record's way. Any thread appends; the partition's sender takes.
/// </summary>
internal sealed partial class BatchAccumulator
{
    // Bytes are taken from the budget in pieces, so that most records do not touch it.
    private const int ReserveBytesMin = 64;
    private const int ReserveBytesMax = 16 * 1024;

    // About as many as a partition has at a time, unless its broker is behind. They hold no records.
    private const int SparesMax = 8;

    private readonly Lock _gate = new();
    private readonly Stack<ProducerBatch> _spares = [];
    private readonly HashSet<ProducerBatch> _unsettled = [];
    private readonly BufferBudget _budget;
    private readonly TimeProvider _time;
    private readonly WakeSender _wakeSender;
    private readonly BatchClosed _onBatchClosed;
    private readonly int _batchBytesMax;
    private readonly int _reserveBytes;
    private readonly long _lingerTicks;
    private Queue<ProducerBatch> _ready = [];
    private ProducerBatch? _open;

    // The next is likely to be as long, and then is not copied as it grows.
    private int _lastBatchBytes;
    private long _heldBytes;
    private bool _hasLingered;
    private bool _ended;

    public BatchAccumulator(
        ProducerOptions options, BufferBudget budget, TimeProvider time, WakeSender wakeSender, BatchClosed onBatchClosed)
    {
        _budget = budget;
        _time = time;
        _wakeSender = wakeSender;
        _onBatchClosed = onBatchClosed;
        _batchBytesMax = options.BatchBytesMax;
        _reserveBytes = Math.Clamp(options.BatchBytesMax / 16, ReserveBytesMin, ReserveBytesMax);
        _lingerTicks = time.ToTimestamps(options.Linger);
        Compression = options.Compression;
        budget.AddPartition();
    }

    /// <summary>Whether a batch is collecting records.</summary>
    public bool HasOpenBatch => Volatile.Read(ref _open) is not null;

    /// <summary>Whether the next batch to send holds a large record.</summary>
    public bool IsNextLarge
    {
        get
        {
            lock (_gate)
            {
                return (_ready.TryPeek(out var next) ? next : _open) is { IsLarge: true };
            }
        }
    }

    /// <summary>How batches are compressed that are closed from now on. Set by the partition's sender.</summary>
    public CompressionType Compression { get; set; }

    /// <summary>Puts a record of at most <paramref name="bytesMax"/> encoded bytes into the open batch.</summary>
    /// <param name="partitionCount">See <see cref="Placement.PartitionCount"/>.</param>
    public AppendResult TryAppend(
        in ProducerRecord record, ReadOnlySpan<WireHeader> headers, long bytesMax, object? handler,
        int partitionCount = 0)
    {
        AppendResult result;
        ProducerBatch? open;
        long life;
        bool mustWake, isAlone;
        var now = _time.GetTimestamp();
        lock (_gate)
        {
            (open, life) = (_open, _open?.Life ?? 0);
            result = AppendLocked(record, headers, bytesMax, handler, partitionCount, now, out mustWake);
            isAlone = mustWake && _lingerTicks == 0 && _open?.ReservedBytes == _budget.Used;
        }

        if (result == AppendResult.BatchClosed)
        {
            // Not on the sender's thread, which all partitions share: so as many compress as enqueue.
            open!.Compress(Compression, life);
            _onBatchClosed(isDue: false);
        }

        if (mustWake)
        {
            _wakeSender(isAlone);
        }

        return result;
    }

    /// <summary>Lets the open batch leave without lingering.</summary>
    public void CloseOpenBatch()
    {
        lock (_gate)
        {
            if (_open is null)
            {
                return;
            }

            CloseLocked();
        }

        _onBatchClosed(isDue: false);
        _wakeSender(isAlone: false);
    }

    /// <summary>Whether a batch is to be sent now; if not, when one will be, or long.MaxValue.</summary>
    /// <param name="now">The time.</param>
    /// <param name="isIdle">Whether nothing of the partition is in flight.</param>
    /// <param name="dueAt">When the open batch has lingered enough.</param>
    /// <param name="heldUntil">A partial batch is not due earlier.</param>
    public bool IsDue(long now, bool isIdle, out long dueAt, long heldUntil = long.MinValue)
    {
        lock (_gate)
        {
            dueAt = long.MaxValue;
            if (_ready.Count > 0)
            {
                return true;
            }

            if (_open is null)
            {
                return false;
            }

            if (_lingerTicks == 0)
            {
                // While something is in flight the batch collects; its answer wakes the sender.
                return isIdle;
            }

            dueAt = Math.Max(_open.OpenedAt + _lingerTicks, heldUntil);
            return now >= dueAt;
        }
    }

    /// <summary>The next batch to send; <see cref="IsDue"/> has said that there is one.</summary>
    public ProducerBatch Take()
    {
        var closed = false;
        ProducerBatch batch;
        lock (_gate)
        {
            if (_ready.Count == 0)
            {
                CloseLocked();
                closed = true;
            }

            batch = _ready.Dequeue();
        }

        if (closed)
        {
            _onBatchClosed(isDue: true);
        }

        return batch;
    }

    /// <summary>The next batch that was opened at this time or before and waits still; null if there is none.</summary>
    public ProducerBatch? TakeOpenedBefore(long time)
    {
        lock (_gate)
        {
            if (_ready.Count == 0 && _open is not null && _open.OpenedAt <= time)
            {
                CloseLocked();
            }

            return _ready.TryPeek(out var batch) && batch.OpenedAt <= time ? _ready.Dequeue() : null;
        }
    }

    /// <summary>Takes no more records from now on.</summary>
    public void End()
    {
        lock (_gate)
        {
            _ended = true;
        }
    }

    private AppendResult AppendLocked(
        in ProducerRecord record,
        ReadOnlySpan<WireHeader> headers,
        long bytesMax,
        object? handler,
        int partitionCount,
        long now,
        out bool mustWake)
    {
        mustWake = false;
        if (_ended)
        {
            return AppendResult.Ended;
        }

        if (partitionCount > 0 && partitionCount < _partitionCountMin)
        {
            return AppendResult.TopicGrew;
        }

        var sizeBytes = _open?.SizeBytesBefore(record) ?? RecordBatchHeader.Size;
        if (_open is not null
            && (sizeBytes + bytesMax > _batchBytesMax || bytesMax > ProtocolLimits.LargeBytesMin || _open.IsLarge))
        {
            CloseLocked();
            mustWake = true;
            return AppendResult.BatchClosed;
        }

        var needed = sizeBytes + bytesMax;
        var missing = needed - (_open?.ReservedBytes ?? 0);
        if (missing > 0)
        {
            var reserveBytes = Math.Min(_reserveBytes, _budget.ReserveBytesMax);
            missing = Math.Max(missing, reserveBytes);
            if (!_budget.TryReserve(missing, _heldBytes))
            {
                return AppendResult.BufferFull;
            }

            mustWake = _open is null;
            _open ??= OpenLocked(Math.Max(needed, reserveBytes), now);
            _open.ReservedBytes += missing;
            _heldBytes += missing;
        }

        _open!.Append(record, headers, handler, now, partitionCount);
        mustWake |= EndsLinger(_open, now);
        return AppendResult.Appended;
    }

    /// <summary>
    /// True for the first record that finds the open batch due. The sender's timer would tell it up to 4 ms later: the system counts its
    /// time in such steps.
    /// </summary>
    private bool EndsLinger(ProducerBatch open, long now)
    {
        var hadLingered = _hasLingered;
        _hasLingered = now >= open.OpenedAt + _lingerTicks;
        return _hasLingered && !hadLingered;
    }

    private ProducerBatch OpenLocked(long expectedBytes, long now)
    {
        var batch = _spares.TryPop(out var spare) ? spare : new ProducerBatch(_time);
        batch.Open((int)Math.Min(_batchBytesMax, Math.Max(expectedBytes, _lastBatchBytes)), now);
        _unsettled.Add(batch);
        return batch;
    }

    private void CloseLocked()
    {
        _lastBatchBytes = _open!.SizeBytes;
        _ready.Enqueue(_open);
        _open = null;
    }
}
