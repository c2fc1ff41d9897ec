namespace ClusterLog.Broker.Controllers.Clocks;

/// <summary>
/// One reading of a broker's wall clock, as an offset from the local monotonic clock in milliseconds. It was taken at
/// some moment of the round trip, so the offset lies between <paramref name="Low"/> and <paramref name="High"/>.
/// </summary>
/// <param name="Agreed">The offset of that broker's agreed cluster time; null if it has none.</param>
internal readonly record struct ClockSample(long Low, long High, long? Agreed = null);
