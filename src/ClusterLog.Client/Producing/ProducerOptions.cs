using ClusterLog.Protocol;
using ClusterLog.Protocol.Compression;

namespace ClusterLog.Client;

/// <summary>Options for a <see cref="Producer"/>, read once when it is created.</summary>
public sealed class ProducerOptions
{
    internal const int DefaultRequestsInFlight = 5;

    /// <summary>The acknowledgement required before a record counts as delivered; default all.</summary>
    public Acks Acks { get; set; } = Acks.All;

    /// <summary>
    /// The size in bytes of records at which a batch is full and is sent; default 256 KiB. A larger record is sent in
    /// its own batch.
    /// </summary>
    public int BatchBytesMax { get; set; } = 256 * 1024;

    /// <summary>
    /// How long a batch waits for more records; default 5 ms. With zero, a batch is sent immediately unless its
    /// partition has a request in flight, and collects records only during that time. While 16 or more requests to its
    /// broker are unanswered, a batch that is not full waits in the same way after any linger.
    /// </summary>
    public TimeSpan Linger { get; set; } = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// The compression for batches; default none. A batch is sent uncompressed if compression would not shrink it or
    /// its broker does not accept it compressed. <see cref="BatchBytesMax"/> and <see cref="BufferBytesMax"/> apply to
    /// uncompressed sizes.
    /// </summary>
    public CompressionType Compression { get; set; } = CompressionType.None;

    /// <summary>
    /// The maximum bytes of undelivered records; default 64 MiB. When the buffer is full,
    /// <see cref="Producer.EnqueueAsync"/> waits. Must be at least <see cref="BatchBytesMax"/> and
    /// <see cref="RecordBytesMax"/>. The last quarter is reserved for partitions that have little buffered, so that a
    /// stalled partition does not block them.
    /// </summary>
    public long BufferBytesMax { get; set; } = 64L * 1024 * 1024;

    /// <summary>
    /// The maximum number of records waiting for buffer space or topic metadata; default 100,000. Further records fail
    /// immediately with <see cref="ErrorCode.TooManyRequests"/>. Only callers that do not await their calls reach this
    /// limit. The first record that waits for a topic or partition is always accepted.
    /// </summary>
    public int WaitingRecordsMax { get; set; } = 100_000;

    /// <summary>
    /// The time from enqueueing after which an undelivered record fails; default 2 min. If the record was already sent,
    /// it may still have been stored (<see cref="ClusterLogException.IsOutcomeUnknown"/>).
    /// </summary>
    public TimeSpan DeliveryTimeout { get; set; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The maximum number of in-flight batches per partition; default 5. Order is preserved with any value. With 5 or
    /// more, batches of at least 32 KiB raise the limit to 32 while responses take under 200 ms.
    /// </summary>
    public int RequestsInFlightPerPartitionMax { get; set; } = DefaultRequestsInFlight;

    /// <summary>
    /// Chooses the partition for records that do not specify one; default null, which uses the key's hash.
    /// </summary>
    public Partitioner? Partitioner { get; set; }

    /// <summary>
    /// Whether brokers deduplicate retried batches; default true. If false, a batch whose response was lost may be
    /// stored twice.
    /// </summary>
    public bool Idempotent { get; set; } = true;

    /// <summary>
    /// Whether <see cref="DeliveryReport.Backlog"/> reports the subscriptions' backlog, so that the application can
    /// slow down before it reaches a depth limit; default false.
    /// </summary>
    public bool ReportBacklog { get; set; }

    /// <summary>
    /// Whether <see cref="DeliveryReport.Id"/> reports each record's id; default false. Needs feature level 30, and
    /// <see cref="Acks"/> set to all.
    /// </summary>
    public bool ReportIds { get; set; }

    /// <summary>
    /// Whether to write a hash of each key at the start of the batch, at a cost of 9 bytes per record; default false.
    /// Brokers then need not decompress and parse batches for subscriptions with <c>order=key</c>. Ordering is the same
    /// either way. Compacted topics reject such batches.
    /// </summary>
    public bool WriteKeyHashes { get; set; }

    /// <summary>
    /// The maximum size of an encoded record, in bytes; default 1 MiB. A larger record makes the call throw. While
    /// this has its default value, a topic whose <c>max.record.bytes</c> is higher takes records up to that size.
    /// </summary>
    public int RecordBytesMax { get; set; } = ProtocolLimits.RecordBytesMax;

    /// <summary>
    /// Whether a record may repeat a header name; default false, and such a record throws <see cref="ArgumentException"/>.
    /// For copying records unchanged. Brokers keep all of the headers in order, but a lookup by name sees only one.
    /// </summary>
    public bool AllowDuplicateHeaders { get; set; }

    /// <summary>The name that identifies the producer in broker logs; default <c>producer</c>.</summary>
    public string Name { get; set; } = "producer";

    /// <summary>Selects transient refusals that fail a batch instead of being retried, unless an earlier attempt may have stored it.</summary>
    internal Func<ErrorCode, bool>? ReportsAtOnce { get; set; }

    /// <summary>
    /// If set, records do not time out while their partition refuses them with StorageFull. Called on the sender's
    /// thread, with true when a partition begins to do so and false when it ceases.
    /// </summary>
    internal Action<bool>? OnStorageFull { get; set; }

    /// <summary>So that later changes of what an application holds have no effect.</summary>
    internal ProducerOptions Copy() => (ProducerOptions)MemberwiseClone();

    internal void Validate()
    {
        if (!Enum.IsDefined(Acks))
        {
            throw new ArgumentOutOfRangeException(nameof(Acks), Acks, "Acks must be None, Leader or All.");
        }

        if (ReportIds && Acks != Acks.All)
        {
            throw new ArgumentOutOfRangeException(nameof(Acks), Acks, "ReportIds needs Acks.All.");
        }

        if (!RecordCompression.IsKnown(Compression))
        {
            throw new ArgumentOutOfRangeException(nameof(Compression), Compression, "Unknown compression type.");
        }

        ArgumentOutOfRangeException.ThrowIfLessThan(BatchBytesMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(Linger, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(BufferBytesMax, Math.Max(BatchBytesMax, RecordBytesMax));
        ArgumentOutOfRangeException.ThrowIfLessThan(WaitingRecordsMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(DeliveryTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(RequestsInFlightPerPartitionMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(RecordBytesMax, 1);
        ArgumentNullException.ThrowIfNull(Name);
    }
}
