namespace ClusterLog.Replication.Peers.Flow;

/// <summary>What a broker has measured of the link to a peer. All zero while that is not known.</summary>
/// <param name="RoundTrip">The round trip without queueing.</param>
/// <param name="BytesPerSecond">What was delivered recently. On a saturated link, this is its capacity.</param>
/// <param name="IsSaturated">Whether data has waited for the link during most of the last seconds.</param>
internal readonly record struct LinkQuality(TimeSpan RoundTrip, long BytesPerSecond, bool IsSaturated);
