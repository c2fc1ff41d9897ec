using ClusterLog.Protocol;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>
/// The limits that keep one client, or all of them, from taking the broker down. The node's, but clients are happier
/// where all brokers have the same. Every limit says what a client meets there.
/// </summary>
internal sealed class LimitOptions
{
    [Setting("Maximum request size. Larger requests fail with FrameTooLarge and close the connection.",
        Min = "64 KiB", Max = "64 MiB")]
    public int FrameBytesMax { get; set; } = 8 << 20;

    /// <summary>The maximum size of a frame that holds one large record. Not a setting.</summary>
    internal int LargeFrameBytesMax => Math.Max(FrameBytesMax, ProtocolLimits.LargeFrameBytesMax);

    [Setting("Maximum frame size before the handshake. Larger frames close the connection.",
        Min = "1 KiB", Max = "1 MiB")]
    public int HandshakeFrameBytesMax { get; set; } = 64 << 10;

    [Setting("Maximum record size, unless a topic's max.record.bytes is higher. Larger ones fail with RecordTooLarge.")]
    public int RecordBytesMax { get; set; } = 1 << 20;

    [Setting("Maximum client connections. Further ones get TooManyConnections and are closed.",
        Min = "1", Max = "1,000,000")]
    public int ConnectionsMax { get; set; } = 10_000;

    [Setting("Maximum HTTP connections. Further ones are closed.", Min = "1", Max = "100,000")]
    public int HttpConnectionsMax { get; set; } = 256;

    [Setting("Maximum in-flight requests per connection. Reading pauses at the limit.", Min = "1", Max = "65,536")]
    public int RequestsInFlightPerConnectionMax { get; set; } = 256;

    [Setting("Maximum in-flight request bytes per connection. Reading pauses at the limit.")]
    public int ConnectionBytesInFlightMax { get; set; } = 32 << 20;

    /// <summary>Per commit, a broker accepts about this much, and one batch from each connection.</summary>
    [Setting("In-flight batch bytes above which busy connections get backpressure. Raise it for slow commits.",
        Min = "64 KiB", Max = "64 GiB")]
    public long ProduceWindowBytes { get; set; } = 8L << 20;

    /// <summary>A quarter may be held for partitions with overflow=hold. Further ones get QueueFull.</summary>
    [Setting("Maximum bytes of unanswered produce requests. Further ones fail with TooManyRequests.")]
    public long BytesWaitingMax { get; set; } = 256L << 20;

    [Setting("Maximum bytes of partial frames, unsent fetched records and watched names. At the limit, connections "
        + "close or requests fail with TooManyRequests.")]
    public long BytesBufferedMax { get; set; } = 1L << 30;

    [Setting("Maximum unsent reply bytes per connection. Reading pauses at the limit.")]
    public int ReplyBytesBufferedMax { get; set; } = 16 << 20;

    [Setting("Maximum record bytes per fetch reply.", Min = "64 KiB", Max = "64 MiB")]
    public int FetchBytesMax { get; set; } = 8 << 20;

    [Setting("Maximum long-poll time of a fetch.", Min = "0 s", Max = "10 min")]
    public TimeSpan FetchWaitMax { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>At most a 256th of PeerFrameBytesMax applies, because a partition's state must fit a frame.</summary>
    [Setting("Maximum records per partition that are leased or awaiting a retry. New deliveries pause at the limit.",
        Min = "1,000", Max = "1,000,000")]
    public int QueueRecordsMax { get; set; } = 100_000;

    /// <summary>The default takes about 6 MB per full partition. There is no bound on their sum.</summary>
    [Setting("Maximum message ids in memory per partition (6 MB per 100,000; no total limit). Older ids spill to "
        + "disk.",
        Min = "1,000", Max = "10,000,000")]
    public int MessageIdsInMemoryMax { get; set; } = 100_000;

    /// <summary>Each id takes about 50 bytes on disk and 10 in memory.</summary>
    [Setting("Maximum message ids on disk for all partitions (about 10 bytes of memory each). At the limit, batches "
        + "with ids are temporarily rejected.",
        Min = "100,000", Max = "1,000,000,000")]
    public int MessageIdsMax { get; set; } = 10_000_000;

    [Setting("Memory for the idempotent producers of all partitions (about 200 bytes each). Above it, those idle for "
        + "15 minutes are evicted.",
        Min = "1 MiB", Max = "64 GiB")]
    public long ProducerBytesMax { get; set; } = 256L << 20;

    [Setting("Maximum long-poll time of a metadata watch.", Min = "0 s", Max = "10 min")]
    public TimeSpan WatchWaitMax { get; set; } = TimeSpan.FromMinutes(5);

    [Setting("Maximum time that a produce request waits for a majority.", Min = "100 ms", Max = "10 min")]
    public TimeSpan ProduceTimeoutMax { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>The default is what Flink asks for.</summary>
    [Setting("Maximum transaction timeout that a producer may ask for. Longer ones fail with InvalidArgument.",
        Min = "1 s", Max = "168 h")]
    public TimeSpan TransactionTimeoutMax { get; set; } = TimeSpan.FromHours(1);

    [Setting("Time to complete the handshake before the connection is closed.", Min = "100 ms", Max = "10 min")]
    public TimeSpan HandshakeTimeout { get; set; } = TimeSpan.FromSeconds(10);

    [Setting("Time to finish sending a frame before the connection is closed.", Min = "100 ms", Max = "10 min")]
    public TimeSpan FrameTimeout { get; set; } = TimeSpan.FromSeconds(30);

    [Setting("Time without a request before the connection is closed.", Min = "1 s", Max = "24 h")]
    public TimeSpan IdleTimeout { get; set; } = TimeSpan.FromMinutes(10);

    [Setting("Time for a client to read a reply before the connection is closed.", Min = "100 ms", Max = "10 min")]
    public TimeSpan WriteTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>The same on every broker. A larger frame closes the connection.</summary>
    [Setting("Maximum frame size between brokers.")]
    public int PeerFrameBytesMax { get; set; } = 32 << 20;

    [Setting("Maximum bytes queued per peer. Bulk data gets at most half, and otherwise waits in the log.")]
    public long PeerOutboundBytesMax { get; set; } = 64L << 20;
}
