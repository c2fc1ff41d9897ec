using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using WireHeader = ClusterLog.Protocol.Batches.RecordHeader;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Records of one partition that travel together, and who wants to hear of them. Filled under the lock of its
/// <see cref="BatchAccumulator"/>, then owned by its <see cref="PartitionSender"/>. Once released it may be opened again.
/// </summary>
[SuppressMessage(
    "Design", "CA1001", Justification = "Release ends its life, and must not be called while it is being sent.")]
internal sealed partial class ProducerBatch(TimeProvider time)
{
    private const int HandlersMin = 64;

    // Stands for all that have been reported.
    private static readonly TaskCompletionSource Over = new();

    private readonly RecordBatchBuilder _builder = new(capacityBytes: 0);
    private readonly Lock _compressing = new();
    private TaskCompletionSource? _settled;
    private long _openedUnixMs;
    private bool _isFinal;
    private ProducerIdentity _identity = ProducerIdentity.None;
    private object?[] _handlers = [];
    private Origin[] _origins = [];

    /// <summary>How often it has been opened. Under the lock of the accumulator.</summary>
    public long Life { get; private set; }

    /// <summary>The timestamp of its first record.</summary>
    public long OpenedAt { get; private set; }

    /// <summary>What sends it, in each attempt and each life; null before the first.</summary>
    public ProduceExchange? Exchange { get; set; }

    public int Count => _builder.Count;

    public int SizeBytes => _builder.SizeBytes;

    /// <summary>The most bytes that the batch has besides this record, if it is the next one.</summary>
    public int SizeBytesBefore(in ProducerRecord record) => _builder.SizeBytesBefore(record.Delivery);

    public bool IsLarge => Count == 1 && SizeBytes > ProtocolLimits.LargeBytesMin;

    public bool IsCompressed => _builder.IsCompressed;

    /// <summary>What it took from the buffer's budget.</summary>
    public long ReservedBytes { get; set; }

    /// <summary>The bytes that are sent, the same with each attempt; empty before the first.</summary>
    public ReadOnlyMemory<byte> Bytes { get; private set; }

    /// <summary>Whether <see cref="Bytes"/> still have the checksum that they were sealed with.</summary>
    public bool IsIntact => RecordBatchValidator.Validate(Bytes.Span).Error != ErrorCode.CorruptBatch;

    /// <summary>How many batches of its partition were sealed before it.</summary>
    public long Number { get; private set; }

    /// <summary>The sequence of its first record, once it is sealed.</summary>
    public int BaseSequence { get; private set; } = -1;

    /// <summary>The count by which its records were placed; 0 if none of them depends on it.</summary>
    public int PartitionCount { get; private set; }

    /// <summary>The count that its requests name: its own, or the lower one of the batch that it follows.</summary>
    public int NamedCount { get; set; }

    /// <summary>Whether an attempt is under way.</summary>
    public bool IsSent { get; set; }

    /// <summary>When it was first sent; null before that.</summary>
    public long? SentAt { get; set; }

    /// <summary>How often it was sent.</summary>
    public int Attempts { get; set; }

    /// <summary>Why the last attempt failed.</summary>
    public ClusterLogException? LastError { get; set; }

    /// <summary>If it has an error for each record, these are reported instead of the batch's error.</summary>
    public ClusterLogException[] RecordErrors { get; set; } = [];

    /// <summary>Whether the handlers have been called.</summary>
    public bool IsReported { get; private set; }

    /// <summary>Completes when the outcome has been reported. Any thread, under the lock of the accumulator.</summary>
    public Task WhenSettled()
    {
        var made = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var settled = Interlocked.CompareExchange(ref _settled, made, null) ?? made;
        return settled == Over ? Task.CompletedTask : settled.Task;
    }

    /// <summary>Begins a life without records: of a batch that is new, or has been released.</summary>
    public void Open(int capacityBytes, long now)
    {
        lock (_compressing)
        {
            (Life, _isFinal) = (Life + 1, false);
        }

        _builder.Renew(capacityBytes);
        _handlers = ArrayPool<object?>.Shared.Rent(HandlersMin);
        _origins = ArrayPool<Origin>.Shared.Rent(HandlersMin);
        (OpenedAt, _openedUnixMs) = (now, time.GetUtcNow().ToUnixTimeMilliseconds());
        (ReservedBytes, SentAt, Attempts, LastError, IsReported, _settled) = (0, null, 0, null, false, null);
        RecordErrors = [];
        PartitionCount = 0;
    }

    /// <summary>Adds a record. The handler is null, an action, or a task's source.</summary>
    /// <param name="partitionCount">See <see cref="Placement.PartitionCount"/>.</param>
    public void Append(
        in ProducerRecord record, ReadOnlySpan<WireHeader> headers, object? handler, long now, int partitionCount = 0)
    {
        var timestamp = record.Timestamp is { } given
            ? given.ToUnixTimeMilliseconds()
            : _openedUnixMs + ((now - OpenedAt) * 1000 / time.TimestampFrequency);
        var index = _builder.Count;
        if (index == _handlers.Length)
        {
            _handlers = Grow(_handlers);
        }

        if (index == _origins.Length)
        {
            _origins = Grow(_origins);
        }

        _builder.Append(timestamp, record.Key, record.Value, headers, record.Delivery);
        _handlers[index] = handler;
        _origins[index] = new(now, partitionCount);
        PartitionCount = Math.Max(PartitionCount, partitionCount);
    }

    /// <summary>Compresses the records of a closed batch, unless somebody has done so or that life is over. Any thread.</summary>
    public void Compress(CompressionType compression, long life)
    {
        lock (_compressing)
        {
            if (!_isFinal && life == Life)
            {
                _isFinal = true;
                _builder.Compress(compression);
            }
        }
    }

    /// <summary>Fixes the bytes. A batch gets its identity and sequence once, and keeps them however often it is sent.</summary>
    public void Seal(ProducerIdentity identity, int baseSequence, long number)
    {
        (_identity, BaseSequence, Number) = (identity, baseSequence, number);
        Bytes = _builder.Build(identity.Id, identity.Epoch, baseSequence);
    }

    /// <summary>Has the same records sent uncompressed, under the same sequence. No attempt may be under way.</summary>
    public void Decompress()
    {
        _builder.Decompress();
        Bytes = _builder.Build(_identity.Id, _identity.Epoch, BaseSequence);
    }

    /// <summary>The trace of the first record that has one: a request can belong to one only.</summary>
    public TraceContext? FindTrace()
    {
        foreach (var handler in _handlers.AsSpan(0, Count))
        {
            if (handler is Action<DeliveryReport> { Target: SendSpan span })
            {
                return TraceHeaders.ForRequest(span.Activity);
            }
        }

        return null;
    }

    /// <summary>How many records have nobody who hears what becomes of them.</summary>
    public int CountUnheard()
    {
        var count = 0;
        foreach (var handler in _handlers.AsSpan(0, Count))
        {
            count += handler is null or Action<DeliveryReport> { Target: SendSpan { IsHeard: false } } ? 1 : 0;
        }

        return count;
    }

    /// <summary>Reports each record once: with its offset by the answer, or with the error. Later calls do nothing.</summary>
    public void Report(TopicPartition partition, ProduceResponse? answer, ClusterLogException? error, Action<Exception> onFault)
    {
        if (IsReported)
        {
            return;
        }

        IsReported = true;
        var now = time.GetTimestamp();
        var (baseOffset, offsets) = (answer?.BaseOffset ?? -1, answer?.Offsets ?? []);
        var idTimes = answer?.IdTimes ?? [];
        var partitions = answer?.Partitions ?? [];
        var backlog = answer?.Backlog is { } told ? ToBacklog(told) : null;
        for (var i = 0; i < Count; i++)
        {
            if (_handlers[i] is not { } handler)
            {
                continue;
            }

            var isKnown = baseOffset >= 0;
            var offset = isKnown ? offsets.Count > i ? offsets[i] : baseOffset + i : -1;
            var isDuplicate = isKnown && offset < 0;
            var own = RecordErrors.Length == Count ? RecordErrors[i] : error;
            var holder = partitions.Count > i ? new(partition.Topic, partitions[i]) : partition;
            var latency = time.GetElapsedTime(_origins[i].EnqueuedAt, now);
            var report = new DeliveryReport(holder, new Offset(isDuplicate ? ~offset : offset), latency, own)
            {
                Backlog = backlog,
                IsDuplicate = isDuplicate,
                IdTime = idTimes.Count == 0 ? 0 : idTimes[Math.Min(i, idTimes.Count - 1)],
            };
            try
            {
                report.Notify(handler);
            }
            catch (Exception fault)
            {
                // The handler is the caller's; its fault must not stop the reports to others.
                onFault(fault);
            }
        }

        MarkSettled();
    }

    /// <summary>Completes <see cref="WhenSettled"/>. Its records have been reported, or are in other batches.</summary>
    public void MarkSettled() => Interlocked.Exchange(ref _settled, Over)?.TrySetResult();

    /// <summary>Gives the memory back. Nothing may be sending it any more.</summary>
    public void Release()
    {
        Bytes = default;
        lock (_compressing)
        {
            _isFinal = true;
            _builder.Dispose();
        }

        ArrayPool<object?>.Shared.Return(_handlers, clearArray: true);
        ArrayPool<Origin>.Shared.Return(_origins);
        (_handlers, _origins) = ([], []);
    }

    private static QueueBacklog ToBacklog(ReportedBacklog told) => new(
        told.Subscription,
        told.Records,
        told.OldestMs < 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(told.OldestMs),
        told.GrowthPerSecond,
        told.DrainMs < 0 ? null : TimeSpan.FromMilliseconds(told.DrainMs));

    private static T[] Grow<T>(T[] array)
    {
        var larger = ArrayPool<T>.Shared.Rent(array.Length * 2);
        array.AsSpan().CopyTo(larger);
        ArrayPool<T>.Shared.Return(array, clearArray: true);
        return larger;
    }

    private readonly record struct Origin(long EnqueuedAt, int PartitionCount);
}
