namespace ClusterLog.Server.Configuration;

internal static partial class SettingTable
{
    private static IEnumerable<Setting> Limits() => [.. SizeLimits(), .. TimeLimits()];

    private static IEnumerable<Setting> SizeLimits() =>
    [
        Setting.SmallBytes("Limits.FrameBytesMax",
            "Maximum request size. Larger requests fail with FrameTooLarge and close the connection.",
            o => o.Limits.FrameBytesMax, (o, v) => o.Limits.FrameBytesMax = v),
        Setting.SmallBytes("Limits.HandshakeFrameBytesMax",
            "Maximum frame size before the handshake. Larger frames close the connection.",
            o => o.Limits.HandshakeFrameBytesMax, (o, v) => o.Limits.HandshakeFrameBytesMax = v),
        Setting.SmallBytes("Limits.RecordBytesMax",
            "Maximum record size, unless a topic's max.record.bytes is higher. Larger ones fail with RecordTooLarge.",
            o => o.Limits.RecordBytesMax, (o, v) => o.Limits.RecordBytesMax = v),
        Setting.Number("Limits.ConnectionsMax", null,
            "Maximum client connections. Further ones get TooManyConnections and are closed.",
            o => o.Limits.ConnectionsMax, (o, v) => o.Limits.ConnectionsMax = v),
        Setting.Number("Limits.HttpConnectionsMax", null, "Maximum HTTP connections. Further ones are closed.",
            o => o.Limits.HttpConnectionsMax, (o, v) => o.Limits.HttpConnectionsMax = v),
        Setting.Number("Limits.RequestsInFlightPerConnectionMax", null,
            "Maximum in-flight requests per connection. Reading pauses at the limit.",
            o => o.Limits.RequestsInFlightPerConnectionMax,
            (o, v) => o.Limits.RequestsInFlightPerConnectionMax = v),
        Setting.SmallBytes("Limits.ConnectionBytesInFlightMax",
            "Maximum in-flight request bytes per connection. Reading pauses at the limit.",
            o => o.Limits.ConnectionBytesInFlightMax, (o, v) => o.Limits.ConnectionBytesInFlightMax = v),
        Setting.Bytes("Limits.ProduceWindowBytes",
            "In-flight batch bytes above which busy connections get backpressure. Raise it for slow commits.",
            o => o.Limits.ProduceWindowBytes, (o, v) => o.Limits.ProduceWindowBytes = v),
        Setting.Bytes("Limits.BytesWaitingMax",
            "Maximum bytes of unanswered produce requests. Further ones fail with TooManyRequests.",
            o => o.Limits.BytesWaitingMax, (o, v) => o.Limits.BytesWaitingMax = v),
        Setting.Bytes("Limits.BytesBufferedMax",
            "Maximum bytes of partial frames, unsent fetched records and watched names. At the limit, connections "
            + "close or requests fail with TooManyRequests.",
            o => o.Limits.BytesBufferedMax, (o, v) => o.Limits.BytesBufferedMax = v),
        Setting.SmallBytes("Limits.ReplyBytesBufferedMax",
            "Maximum unsent reply bytes per connection. Reading pauses at the limit.",
            o => o.Limits.ReplyBytesBufferedMax, (o, v) => o.Limits.ReplyBytesBufferedMax = v),
        Setting.SmallBytes("Limits.FetchBytesMax", "Maximum record bytes per fetch reply.",
            o => o.Limits.FetchBytesMax, (o, v) => o.Limits.FetchBytesMax = v),
        Setting.SmallBytes("Limits.PeerFrameBytesMax",
            "Maximum frame size between brokers.",
            o => o.Limits.PeerFrameBytesMax, (o, v) => o.Limits.PeerFrameBytesMax = v),
        Setting.Bytes("Limits.PeerOutboundBytesMax",
            "Maximum bytes queued per peer. Further messages are dropped and counted; Raft resends them.",
            o => o.Limits.PeerOutboundBytesMax, (o, v) => o.Limits.PeerOutboundBytesMax = v),
        Setting.Number("Limits.QueueRecordsMax", null,
            "Maximum records per partition that are leased or awaiting a retry. New deliveries pause at the limit.",
            o => o.Limits.QueueRecordsMax, (o, v) => o.Limits.QueueRecordsMax = v),
        Setting.Number("Limits.MessageIdsInMemoryMax", null,
            "Maximum message ids in memory per partition (6 MB per 100,000; no total limit). Older ids spill to disk.",
            o => o.Limits.MessageIdsInMemoryMax, (o, v) => o.Limits.MessageIdsInMemoryMax = v),
        Setting.Number("Limits.MessageIdsMax", null,
            "Maximum message ids on disk for all partitions (about 10 bytes of memory each). At the limit, batches "
            + "with ids are temporarily rejected.",
            o => o.Limits.MessageIdsMax, (o, v) => o.Limits.MessageIdsMax = v),
    ];

    private static IEnumerable<Setting> TimeLimits() =>
    [
        Setting.Time("Limits.FetchWaitMax", null, "Maximum long-poll time of a fetch.",
            o => o.Limits.FetchWaitMax, (o, v) => o.Limits.FetchWaitMax = v),
        Setting.Time("Limits.WatchWaitMax", null, "Maximum long-poll time of a metadata watch.",
            o => o.Limits.WatchWaitMax, (o, v) => o.Limits.WatchWaitMax = v),
        Setting.Time("Limits.ProduceTimeoutMax", null, "Maximum time that a produce request waits for a majority.",
            o => o.Limits.ProduceTimeoutMax, (o, v) => o.Limits.ProduceTimeoutMax = v),
        Setting.Time("Limits.TransactionTimeoutMax", null,
            "Maximum transaction timeout that a producer may ask for. Longer ones fail with InvalidArgument.",
            o => o.Limits.TransactionTimeoutMax, (o, v) => o.Limits.TransactionTimeoutMax = v),
        Setting.Time("Limits.HandshakeTimeout", null, "Time to complete the handshake before the connection is closed.",
            o => o.Limits.HandshakeTimeout, (o, v) => o.Limits.HandshakeTimeout = v),
        Setting.Time("Limits.FrameTimeout", null,
            "Time to finish sending a frame before the connection is closed.",
            o => o.Limits.FrameTimeout, (o, v) => o.Limits.FrameTimeout = v),
        Setting.Time("Limits.IdleTimeout", null, "Time without a request before the connection is closed.",
            o => o.Limits.IdleTimeout, (o, v) => o.Limits.IdleTimeout = v),
        Setting.Time("Limits.WriteTimeout", null, "Time for a client to read a reply before the connection is closed.",
            o => o.Limits.WriteTimeout, (o, v) => o.Limits.WriteTimeout = v),
    ];
}
