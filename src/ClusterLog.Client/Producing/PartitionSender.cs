using System.Buffers;
using System.Collections.Concurrent;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Sends one partition's batches in order, several at a time. Step 3 of a record's way. For the <see cref="SenderLoop"/> alone,
/// save for what says otherwise.
/// </summary>
/// <remarks>
/// When one of the batches in flight comes back with a transient error, none is sent until all have come back; then all
/// that are left are sent again, in order, with the same bytes. When one is given up, the sequences after it can no
/// longer follow on: those in flight are settled, and later batches get another producer id and start at sequence 0.
/// A batch that was sent is never sent under other sequences, since it may be stored already, unless it follows a refused record.
/// </remarks>
internal sealed partial class PartitionSender
{
    private readonly ConcurrentQueue<ProduceExchange> _returned = new();
    private readonly ClusterAccess _access;
    private readonly ProducerOptions _options;
    private readonly ProducerCounters _counters;
    private readonly UnheardFailures _unheard;
    private readonly ProducerIdentitySource _identities;
    private readonly SenderLoop _loop;
    private readonly TopicPartition _partition;
    private readonly SendWindow _window;

    // Sent at least once and not settled, in the order of their sequences. _outstanding of them have an attempt under way.
    private readonly List<ProducerBatch> _inFlight = [];
    private int _outstanding;
    private long _sealedBatches;
    private ProducerIdentity? _identity;
    private ProducerIdentity? _spentIdentity;
    private int _nextSequence;
    private bool _isRecovering;
    private long _throttledUntil = long.MinValue;
    private bool _isSequenceBroken;
    private bool _mustReseal;
    private int _isDirty;

    public PartitionSender(
        ClusterAccess access,
        ProducerOptions options,
        ProducerCounters counters,
        UnheardFailures unheard,
        ProducerIdentitySource identities,
        BufferBudget budget,
        SenderLoop loop,
        TopicPartition partition,
        BatchClosed onBatchClosed)
    {
        _access = access;
        _options = options;
        _counters = counters;
        _unheard = unheard;
        _identities = identities;
        _loop = loop;
        _partition = partition;
        _route = new PartitionRoute(partition);
        Accumulator = new BatchAccumulator(options, budget, access.Time, isAlone => loop.OnAppended(this, isAlone), onBatchClosed);
        _window = new SendWindow(options);
        if (!options.Idempotent)
        {
            _identity = ProducerIdentity.None;
        }
    }

    /// <summary>Where the partition's records are collected.</summary>
    public BatchAccumulator Accumulator { get; }

    /// <summary>The topic that it sends to.</summary>
    public required TopicBinding Topic { get; init; }

    /// <summary>The number of its partition.</summary>
    public int Number => _partition.Partition;

    /// <summary>When the loop is to call <see cref="Advance"/> again; kept by the loop.</summary>
    public long ScheduledAt { get; set; } = long.MaxValue;

    /// <summary>Takes an attempt's outcome. Any thread.</summary>
    public void OnReturned(ProduceExchange exchange, Handoff? handoff)
    {
        _returned.Enqueue(exchange);
        _loop.Wake(this, handoff);
    }

    /// <summary>Notes that there is something to do; false if that was noted already. Any thread.</summary>
    public bool TryMarkDirty() => Interlocked.Exchange(ref _isDirty, 1) == 0;

    /// <summary>Does all that can be done now. Returns when there will be more without being woken.</summary>
    public long Advance(long now)
    {
        Interlocked.Exchange(ref _isDirty, 0);
        WakeHeldChildren();
        while (_returned.TryDequeue(out var exchange))
        {
            Settle(exchange, now);
        }

        if (TopicId is null || _identities.Transaction?.Failure is not null)
        {
            FailAll(TopicId is null ? TopicRecreated : TransactionFailed);
            return long.MaxValue;
        }

        var wakeAt = !_isRecovering ? SendNew(now) : _outstanding > 0 ? long.MaxValue : SendAgain(now);
        PublishHealth();
        return wakeAt;
    }

    /// <summary>
    /// Sends a batch on the thread of whoever has filled it, where nothing is in the way: so nothing fails here, and no handler is called.
    /// False leaves it to <see cref="Advance"/>.
    /// </summary>
    public bool TrySendAlone(long now)
    {
        if (_inFlight.Count > 0 || _isRecovering || _isSequenceBroken || _identity is null || IsHeldByAncestor()
            || !Accumulator.IsDue(now, isIdle: true, out _) || IsInEarlierTransaction || !TryGetOpenConnection(now, out var connection))
        {
            return false;
        }

        SendNext(connection, isAlone: true);
        PublishHealth();
        return true;
    }

    private long SendAgain(long now)
    {
        if (_inFlight is [{ LastError.Code: ErrorCode.StalePartitionCount }, ..])
        {
            Repartition();
        }

        if (_mustReseal && !TryReseal(now, out var identifiedAt))
        {
            return identifiedAt;
        }

        if (_inFlight.Count > 0)
        {
            if (!TryGetConnection(now, out var connection, out var wakeAt))
            {
                return wakeAt;
            }

            if (_inFlight.Count > 1 && now < _throttledUntil)
            {
                // Over a quota, recovery goes one batch at a time. The next one follows at once unless this one fails.
                _isRetryImmediate = true;
                _counters.CountRetries(_partition.Topic, 1);
                Send(_inFlight[0], connection, isAlone: false);
                return long.MaxValue;
            }

            _counters.CountRetries(_partition.Topic, _inFlight.Count);
            foreach (var batch in _inFlight)
            {
                Send(batch, connection, isAlone: false);
            }
        }

        _isRecovering = false;
        return SendNew(now);
    }

    private bool HasRoom(long now) => _window.HasRoom(_inFlight, _sealedBatches)
        || (TryGetOpenConnection(now, out var connection)
            && _window.CanGrow(_inFlight, _sealedBatches, connection.Handshake.LargeBatches, connection.RequestCount));

    private long HeldUntil(long now)
    {
        var isBrokerBusy = _outstanding > 0 && _inFlight.Count > 0
            && TryGetOpenConnection(now, out var connection) && connection.RequestCount >= SendWindow.BusyRequests;
        if (!isBrokerBusy)
        {
            return long.MinValue;
        }

        var lastSentAt = _inFlight[^1].SentAt!.Value;
        return _window.Spacing is { } spacing ? lastSentAt + _access.Time.ToTimestamps(spacing) : long.MaxValue;
    }

    private long SendNew(long now)
    {
        if (IsHeldByAncestor())
        {
            return long.MaxValue;
        }

        // Over a quota, pipelined batches would only be rejected and sent again.
        while (HasRoom(now) && (_inFlight.Count == 0 || now >= _throttledUntil))
        {
            if (_isSequenceBroken)
            {
                if (_inFlight.Count > 0)
                {
                    return long.MaxValue;
                }

                (_spentIdentity, _identity) = (_identity, null);
                (_nextSequence, _isSequenceBroken) = (0, false);
            }

            if (!Accumulator.IsDue(now, isIdle: _inFlight.Count == 0, out var wakeAt, HeldUntil(now)))
            {
                return wakeAt;
            }

            if (!TryGetIdentity(now, out wakeAt) || !TryGetConnection(now, out var connection, out wakeAt))
            {
                return wakeAt;
            }

            if (_outstanding > 0 && connection.IsWindowFull)
            {
                // The answer to its own batch wakes it, however long other partitions occupy the window.
                break;
            }

            SendNext(connection, isAlone: false);
        }

        return long.MaxValue;
    }

    private void SendNext(BrokerConnection connection, bool isAlone)
    {
        var batch = Accumulator.Take();
        Seal(batch);
        batch.NamedCount = CountToName(batch);
        _inFlight.Add(batch);
        Send(batch, connection, isAlone);
    }

    private void Seal(ProducerBatch batch)
    {
        if (_access.Time.GetTimestamp() >= _uncompressedUntil)
        {
            Accumulator.Compression = _options.Compression;
        }

        batch.Compress(Accumulator.Compression, batch.Life);
        batch.Seal(_identity!, _options.Idempotent ? _nextSequence : -1, _sealedBatches++);
        _nextSequence = ProducerSequence.Add(_nextSequence, batch.Count);
        _counters.CountBatch(_partition.Topic, batch.SizeBytes);
    }

    private void Send(ProducerBatch batch, BrokerConnection connection, bool isAlone)
    {
        batch.Attempts++;
        batch.SentAt ??= _access.Time.GetTimestamp();
        batch.IsSent = true;
        _outstanding++;
        var exchange = batch.Exchange ??= new ProduceExchange(this, batch) { Timeout = _access.Options.RequestTimeout };
        exchange.Trace = ClientTracing.IsOn ? batch.FindTrace() : null;
        exchange.Request = new ProduceRequest(
            _partition.Topic,
            _partition.Partition,
            _options.Acks,
            _access.BrokerTimeoutMs,
            new ReadOnlySequence<byte>(batch.Bytes))
        {
            Backlog = _options.ReportBacklog,
            WantsRecordIds = _options.ReportIds,
            TopicId = _topicId!.Value,
            IsTransactional = _transaction is not null,
            PartitionCount = batch.NamedCount,
        };
        var frameBytesMax = connection.Handshake.FrameBytesMaxFor(batch.Count);
        if (batch.Bytes.Length > frameBytesMax)
        {
            // The broker would close the connection, which other partitions share.
            exchange.Fail(new ClusterLogException(
                ErrorCode.FrameTooLarge,
                $"A frame has at most {frameBytesMax} bytes, but a batch for {_partition} has {batch.Bytes.Length}.")
            {
                Limits = new(frameBytesMax),
            });
            return;
        }

        if (ExpirySupport.Refuse(connection, batch.Bytes.Span) is { } refusal)
        {
            exchange.Fail(refusal);
            return;
        }

        _loop.Writes.Send(connection, exchange, isAlone);
    }
}
