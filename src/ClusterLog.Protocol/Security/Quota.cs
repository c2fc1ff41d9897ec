namespace ClusterLog.Protocol.Security;

/// <summary>A user's limits on each broker. A null limit is inherited from the default quota; 0 is unlimited.</summary>
/// <param name="ProduceBytesPerSecond">Bytes produced.</param>
/// <param name="FetchBytesPerSecond">Bytes read.</param>
/// <param name="RequestsPerSecond">Requests.</param>
/// <param name="Connections">Open connections.</param>
public readonly record struct Quota(
    long? ProduceBytesPerSecond = null, long? FetchBytesPerSecond = null, long? RequestsPerSecond = null, long? Connections = null)
{
    /// <summary>Fills the null limits from another quota.</summary>
    public Quota Or(Quota fallback) => new(
        ProduceBytesPerSecond ?? fallback.ProduceBytesPerSecond,
        FetchBytesPerSecond ?? fallback.FetchBytesPerSecond,
        RequestsPerSecond ?? fallback.RequestsPerSecond,
        Connections ?? fallback.Connections);

    internal long?[] Limits() => [ProduceBytesPerSecond, FetchBytesPerSecond, RequestsPerSecond, Connections];
}
