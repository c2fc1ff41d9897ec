using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Paths;

/// <summary>
/// How well a broker is linked to the others. One whose links look slow sends it, and gets theirs in return.
/// <code>
/// request   [125, roundTripMicroseconds, bytesPerSecond, isLimited, isSlow]
/// response  the same, without the kind
/// </code>
/// </summary>
/// <param name="RoundTripMicroseconds">To its nearest peer; 0 if it is not known.</param>
/// <param name="BytesPerSecond">What it is known to be able to send.</param>
/// <param name="IsLimited">Whether it cannot send more than that. The receiver then measures its own links.</param>
/// <param name="IsSlow">Whether it gives up its leaderships.</param>
[WireRecord]
internal sealed partial record LinkReport(long RoundTripMicroseconds, long BytesPerSecond, bool IsLimited, bool IsSlow)
    : IPeerMessage<LinkReport>
{
    public static readonly PeerCall<LinkReport, LinkReport> Call = new(125);
}
