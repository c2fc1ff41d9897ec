using ClusterLog.Protocol;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>
/// The limits that keep one client, or all of them, from taking the broker down. The node's, but clients are happier
/// where all brokers have the same. Every limit says what a client meets there.
/// </summary>
internal sealed class LimitOptions
{
    /// <summary>
    /// Most bytes of one request frame; default 8 MiB; 64 KiB to 64 MiB. More: FrameTooLarge, connection closed.
    /// </summary>
    public int FrameBytesMax { get; set; } = 8 << 20;

    /// <summary>The maximum size of a frame that holds one large record. Not a setting.</summary>
    internal int LargeFrameBytesMax => Math.Max(FrameBytesMax, ProtocolLimits.LargeFrameBytesMax);

    /// <summary>
    /// Most bytes of a frame before the handshake; default 64 KiB; 1 KiB to 1 MiB. More: connection closed.
    /// </summary>
    public int HandshakeFrameBytesMax { get; set; } = 64 << 10;

    /// <summary>
    /// Most bytes of one record; default 1 MiB; 1 KiB to <see cref="FrameBytesMax"/> less 4 KiB. More: RecordTooLarge.
    /// A topic's max.record.bytes can allow more.
    /// </summary>
    public int RecordBytesMax { get; set; } = 1 << 20;

    /// <summary>
    /// Most client connections; default 10,000; 1 to 1,000,000. Full: TooManyConnections, connection closed.
    /// </summary>
    public int ConnectionsMax { get; set; } = 10_000;

    /// <summary>Most HTTP connections; default 256; 1 to 100,000. Full: the connection is closed.</summary>
    public int HttpConnectionsMax { get; set; } = 256;

    /// <summary>
    /// Most requests of one connection in work; default 256; 1 to 65,536. Full: the broker reads no further from that
    /// connection until one is answered.
    /// </summary>
    public int RequestsInFlightPerConnectionMax { get; set; } = 256;

    /// <summary>
    /// Most bytes of one connection's requests in work; default 32 MiB; <see cref="FrameBytesMax"/> to 1 GiB. Full: as
    /// above.
    /// </summary>
    public int ConnectionBytesInFlightMax { get; set; } = 32 << 20;

    /// <summary>
    /// Bytes of batches that were accepted lately and are not answered, beyond which connections that bring much wait their turn; default 8 MiB;
    /// 64 KiB to 64 GiB. In the time of one commit a broker takes about so much, and a batch from each connection.
    /// </summary>
    public long ProduceWindowBytes { get; set; } = 8L << 20;

    /// <summary>
    /// Most bytes of produce requests accepted and not answered, of the whole broker; default 256 MiB;
    /// <see cref="FrameBytesMax"/> to 64 GiB. Full: TooManyRequests, to be tried again. A quarter of them may be of requests
    /// that are held until their partitions have room (overflow=hold); further ones are refused with QueueFull.
    /// </summary>
    public long BytesWaitingMax { get; set; } = 256L << 20;

    /// <summary>
    /// Most bytes of frames half received, of fetched records not yet taken, and of names of topics whose changes clients
    /// wait for, of all connections together; default 1 GiB; <see cref="FrameBytesMax"/> to 64 GiB. Full: a connection
    /// that sends more is closed, and a fetch, or a wait for changes, gets TooManyRequests, to be tried again.
    /// </summary>
    public long BytesBufferedMax { get; set; } = 1L << 30;

    /// <summary>
    /// Most bytes of replies that one connection has not taken; default 16 MiB; <see cref="FrameBytesMax"/> to 1 GiB.
    /// Full: the broker reads no further from that connection, and <see cref="WriteTimeout"/> runs.
    /// </summary>
    public int ReplyBytesBufferedMax { get; set; } = 16 << 20;

    /// <summary>
    /// Most bytes of batches in one fetch reply; default 8 MiB; 64 KiB to 64 MiB. A client that asks for more gets
    /// this.
    /// </summary>
    public int FetchBytesMax { get; set; } = 8 << 20;

    /// <summary>
    /// Longest wait of a long-poll fetch; default 30 s; 0 s to 10 min. A client that asks for more gets this.
    /// </summary>
    public TimeSpan FetchWaitMax { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Most records of a partition that workers have, or that are to come again, over all its subscriptions; default 100,000;
    /// 1,000 to 1,000,000, and no more than a 256th of <see cref="PeerFrameBytesMax"/>, into which the partition's state has to fit.
    /// Full: no new records are handed out, until some are done.
    /// </summary>
    public int QueueRecordsMax { get; set; } = 100_000;

    /// <summary>
    /// Most message ids of a partition in memory; default 100,000, which take some 6 MB; 1,000 to 10,000,000. Full: the older ones go to files of
    /// the data directory, and each batch of the partition waits for a look there. All partitions together have no bound: a thousand that are
    /// full take some 6 GB of each broker that has replicas of them.
    /// </summary>
    public int MessageIdsInMemoryMax { get; set; } = 100_000;

    /// <summary>
    /// Most message ids of all partitions in files, where each takes some 50 bytes, and 10 of memory; default 10,000,000; 100,000 to
    /// 1,000,000,000. Full: batches with ids are refused with TooManyRequests where their partition has no room in memory either.
    /// </summary>
    public int MessageIdsMax { get; set; } = 10_000_000;

    /// <summary>
    /// Longest wait for changes of the metadata; default 5 min; 0 s to 10 min. A client that asks for more gets this, and
    /// asks again.
    /// </summary>
    public TimeSpan WatchWaitMax { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Longest time that a produce may wait for its majority; default 60 s; 100 ms to 10 min. More is cut to this.
    /// </summary>
    public TimeSpan ProduceTimeoutMax { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Maximum timeout of a transaction; default 1 h, which Flink asks for; 1 s to 7 d. More: InvalidArgument.
    /// </summary>
    public TimeSpan TransactionTimeoutMax { get; set; } = TimeSpan.FromHours(1);

    /// <summary>
    /// Time for a new connection to say its handshake; default 10 s; 100 ms to 10 min. Over: connection closed.
    /// </summary>
    public TimeSpan HandshakeTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Time from the first byte of a frame to its last; default 30 s; 100 ms to 10 min. Over: connection closed.
    /// </summary>
    public TimeSpan FrameTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Time without a request in work or a byte read; default 10 min; 1 s to 24 h. Over: connection closed.
    /// </summary>
    public TimeSpan IdleTimeout { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Time for a client to take some of its replies; default 30 s; 100 ms to 10 min. Over: connection closed.
    /// </summary>
    public TimeSpan WriteTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Most bytes of one frame between brokers; default 32 MiB; 1 MiB above <see cref="FrameBytesMax"/> to 256 MiB. The
    /// cluster's. More: connection closed.
    /// </summary>
    public int PeerFrameBytesMax { get; set; } = 32 << 20;

    /// <summary>
    /// Most bytes queued for one peer; default 64 MiB; <see cref="PeerFrameBytesMax"/> to 4 GiB. Full: messages are
    /// dropped and counted; Raft sends again.
    /// </summary>
    public long PeerOutboundBytesMax { get; set; } = 64L << 20;
}
