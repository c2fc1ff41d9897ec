using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Security;

/// <summary>A user's limits on each broker. A null limit is inherited from the default quota; 0 is unlimited.</summary>
/// <param name="ProduceBytesPerSecond">The maximum produce rate, in bytes per second.</param>
/// <param name="FetchBytesPerSecond">The maximum fetch rate, in bytes per second.</param>
/// <param name="RequestsPerSecond">The maximum number of requests per second.</param>
/// <param name="Connections">The maximum number of open connections.</param>
[WireRecord]
public readonly partial record struct Quota(
    long? ProduceBytesPerSecond = null, long? FetchBytesPerSecond = null, long? RequestsPerSecond = null, long? Connections = null)
{
    /// <summary>Returns a copy of this quota in which each null limit is taken from the fallback quota.</summary>
    public Quota Or(Quota fallback) => new(
        ProduceBytesPerSecond ?? fallback.ProduceBytesPerSecond,
        FetchBytesPerSecond ?? fallback.FetchBytesPerSecond,
        RequestsPerSecond ?? fallback.RequestsPerSecond,
        Connections ?? fallback.Connections);

    internal long?[] Limits() => [ProduceBytesPerSecond, FetchBytesPerSecond, RequestsPerSecond, Connections];
}
