using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Clocks;

/// <summary>
/// Asks a peer for its time. Sent only to versions that speak feature level 21. A reader skips unknown fields.
/// <code>
/// request   [22]
/// response  [22, wallMs, agreedMs]      Unix milliseconds; agreedMs is 0 if the peer has no agreed time
/// </code>
/// </summary>
internal static class ClockQuestion
{
    public static readonly PeerCall<NoFields, ClockResponse> Call = new(22, ResponseLayout.AfterKind)
    {
        AcceptsResponse = static response => response is (>= 0 and <= TimeMax, >= 0 and <= TimeMax),
    };

    /// <summary>The year 6429. A later time could overflow a date.</summary>
    public const long TimeMax = 1L << 47;
}

[WireRecord]
internal sealed partial record ClockResponse(long WallMs, long AgreedMs) : IPeerMessage<ClockResponse>;
