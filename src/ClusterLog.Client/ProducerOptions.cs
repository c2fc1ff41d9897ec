using ClusterLog.Protocol;
using ClusterLog.Protocol.Compression;

namespace ClusterLog.Client;

/// <summary>Settings of a <see cref="Producer"/>, read once when it is made.</summary>
public sealed class ProducerOptions
{
    internal const int DefaultRequestsInFlight = 5;

    /// <summary>What must have happened to a record before it counts as delivered; default all.</summary>
    public Acks Acks { get; set; } = Acks.All;

    /// <summary>The bytes of records at which a batch is full and leaves; default 256 KiB. A larger record goes
    /// alone.</summary>
    public int BatchBytesMax { get; set; } = 256 * 1024;

    /// <summary>
    /// How long a batch waits for more records; default 5 ms. With zero a batch leaves at once when nothing of its
    /// partition is in flight, and collects records only while something is.
    /// </summary>
    public TimeSpan Linger { get; set; } = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// How batches are compressed; default not at all. A batch that would not become smaller is sent as it is, and so is one
    /// that its broker does not take compressed. <see cref="BatchBytesMax"/> and <see cref="BufferBytesMax"/> count records
    /// before they are compressed.
    /// </summary>
    public CompressionType Compression { get; set; } = CompressionType.None;

    /// <summary>
    /// The most bytes of records that are not yet delivered; default 64 MiB. At that, callers of
    /// <see cref="Producer.EnqueueAsync"/> wait. At least <see cref="BatchBytesMax"/> and <see cref="RecordBytesMax"/>.
    /// The last quarter is reserved for partitions that have little buffered, so that a stalled partition does not block them.
    /// </summary>
    public long BufferBytesMax { get; set; } = 64L * 1024 * 1024;

    /// <summary>
    /// The most records whose callers wait for room in the buffer or for a topic's metadata; default 100,000. One more
    /// fails at once with <see cref="ErrorCode.TooManyRequests"/>. Only callers that await nothing get there.
    /// The first record that waits for a topic or partition is always accepted.
    /// </summary>
    public int WaitingRecordsMax { get; set; } = 100_000;

    /// <summary>
    /// How long after it was enqueued a record is reported as failed if it has not been delivered; default 2 min.
    /// If it was sent, it may have been stored all the same (<see cref="ClusterLogException.IsOutcomeUnknown"/>).
    /// </summary>
    public TimeSpan DeliveryTimeout { get; set; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How many batches of one partition may wait for their answers; default 5. Order is kept with any. With 5 or more, batches of at least
    /// 32 KiB extend this to 32 while answers take under 200 ms.
    /// </summary>
    public int RequestsInFlightPerPartitionMax { get; set; } = DefaultRequestsInFlight;

    /// <summary>Chooses partitions for records that name none; default null: by the hash of the key.</summary>
    public Partitioner? Partitioner { get; set; }

    /// <summary>
    /// Whether brokers recognise a batch that is sent again, so that retries add nothing twice; default true.
    /// Without it, a batch whose answer was lost may be stored twice.
    /// </summary>
    public bool Idempotent { get; set; } = true;

    /// <summary>
    /// Whether <see cref="DeliveryReport.Backlog"/> tells how much waits for workers, so that a producer can hold back before limits of
    /// depth make it; default false.
    /// </summary>
    public bool ReportBacklog { get; set; }

    /// <summary>
    /// Whether batches tell a hash of each key at their head, for 9 bytes a record: brokers then need not decompress and open them for
    /// subscriptions with <c>order=key</c>. The order is the same without. Compacted topics refuse such batches. Default false.
    /// </summary>
    public bool WriteKeyHashes { get; set; }

    /// <summary>The most bytes of one encoded record; default 1 MiB. A larger one fails in the call.</summary>
    public int RecordBytesMax { get; set; } = ProtocolLimits.RecordBytesMax;

    /// <summary>
    /// Whether a record may repeat a header name; default false, and such a record throws <see cref="ArgumentException"/>.
    /// For copying records unchanged. Brokers keep all of the headers in order, but a lookup by name sees only one.
    /// </summary>
    public bool AllowDuplicateHeaders { get; set; }

    /// <summary>What the producer calls itself in brokers' logs.</summary>
    public string Name { get; set; } = "producer";

    /// <summary>Selects transient refusals that fail a batch instead of being retried, unless an earlier attempt may have stored it.</summary>
    internal Func<ErrorCode, bool>? ReportsAtOnce { get; set; }

    /// <summary>So that later changes of what an application holds have no effect.</summary>
    internal ProducerOptions Copy() => (ProducerOptions)MemberwiseClone();

    internal void Validate()
    {
        if (!Enum.IsDefined(Acks))
        {
            throw new ArgumentOutOfRangeException(nameof(Acks), Acks, "Acks must be None, Leader or All.");
        }

        if (!RecordCompression.IsKnown(Compression))
        {
            throw new ArgumentOutOfRangeException(nameof(Compression), Compression, "No such compression is known.");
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
