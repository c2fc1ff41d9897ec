using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Opens a connection. It is the first request, and always has version 1.</summary>
/// <param name="ClientName">
/// For logs. With <c>clusterlog-http/IP</c> or <c>clusterlog-routes/IP</c>, ACLs must also allow that address. With the
/// latter, <c>overflow=hold</c> refuses its batches. Brokers' redrive jobs use <c>clusterlog-redrive/IP</c>.
/// </param>
/// <param name="ClientVersion">For logs.</param>
[WireRequest<HandshakeResponse>(0, Quota = ApiQuota.None)]
internal sealed partial record HandshakeRequest(string ClientName, string ClientVersion)
{
    /// <summary>
    /// Include <see href="docs/reference/protocol/metadata.md#cluster-and-topic-ids">ids</see> in this connection's
    /// responses.
    /// </summary>
    [WireOptional]
    public bool WantsIds { get; init; }

    /// <summary>
    /// The largest frame that the client accepts. Setting it enables
    /// <see href="docs/reference/protocol/README.md#large-records">large records</see>.
    /// </summary>
    [WireOptional]
    public int ResponseBytesMax { get; init; }

    /// <summary>
    /// Send <see href="docs/reference/protocol/record-batches.md#kafka-batches">Kafka batches</see> as they are stored,
    /// instead of converting them.
    /// </summary>
    [WireOptional]
    public bool ReadsKafkaBatches { get; init; }
}

/// <summary>Identifies the broker, its limits and its APIs.</summary>
/// <param name="BrokerId">1 or higher; 0 before a required login.</param>
/// <param name="ClusterId">An unexpected value means a wrong address.</param>
/// <param name="ServerVersion">For display.</param>
/// <param name="FrameBytesMax">Maximum request frame size.</param>
/// <param name="RecordBytesMax">Maximum encoded record size.</param>
/// <param name="Apis">The APIs that the broker serves. Ignore unknown ones.</param>
[WireRecord]
internal sealed partial record HandshakeResponse(
    int BrokerId,
    string ClusterId,
    string ServerVersion,
    int FrameBytesMax,
    int RecordBytesMax,
    IReadOnlyList<ApiVersionRange> Apis)
{
    /// <summary>The cluster time, or 0 if the broker has none. Needs <c>wantsIds</c>.</summary>
    [WireOptional]
    public long TimeMs { get; init; }

    /// <summary>
    /// How many of a producer's <see href="docs/reference/protocol/produce.md">large batches</see> are remembered.
    /// Needs <c>wantsIds</c> and feature level 20.
    /// </summary>
    [WireOptional]
    public int LargeBatches { get; init; }

    /// <summary>Maximum size of a request frame that holds one record. Needs <c>responseBytesMax</c>.</summary>
    [WireOptional]
    public int LargeFrameBytesMax { get; init; }

    /// <summary>The size above which a batch of this many records must not be sent.</summary>
    public int FrameBytesMaxFor(int records) => records == 1
        ? Math.Max(FrameBytesMax, LargeFrameBytesMax - ProtocolLimits.ProduceOverheadBytesMax)
        : FrameBytesMax;

    /// <summary>Whether the broker withholds its identity until the client logs in and repeats the handshake.</summary>
    public bool NeedsLogin => BrokerId == 0;
}
