using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Makes a subscription deliver one partition's records again, from an offset on.</summary>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
/// <param name="Offset">0 or more; clamped to the log.</param>
/// <param name="SkipsEarlier">Mark earlier records done. Otherwise they keep their state.</param>
[WireRequest<SeekResponse>(33)]
internal sealed partial record SeekRequest(
    string Subscription, string Topic, int Partition, int TimeoutMs, long Offset, bool SkipsEarlier)
{
    /// <summary>The id that the topic must have; all zeros matches any topic.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }

    /// <summary>
    /// Another subscription of the topic, such as a snapshot, whose unfinished records replace this one's. Send it
    /// only from feature level 30, with offset 0.
    /// </summary>
    [WireOptional]
    public string Source { get; init; } = "";
}

/// <summary>The seek is committed.</summary>
/// <param name="Next">The first offset not delivered since.</param>
[WireRecord]
internal sealed partial record SeekResponse(long Next);
