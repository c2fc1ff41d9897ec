namespace ClusterLog.Replication.Foundation.Clocks;

/// <summary>
/// The cluster time as a handshake reported it. The client advances it by its monotonic clock and converts delays and
/// lifetimes with it, so after a jump of the cluster time its records would be due or expire early.
/// </summary>
internal sealed record ReportedTime(long UnixMs, long MonotonicMs)
{
    private const long JumpMsMax = 10_000;

    /// <summary>Null without an agreed time: the client's own clock is then the better guess.</summary>
    public static ReportedTime? Of(ClusterClock clock) =>
        clock.Trust == ClockTrust.Agreed ? new(clock.LatestMs, clock.GetMilliseconds()) : null;

    public bool IsOutdated(ClusterClock clock) =>
        Math.Abs(clock.LatestMs - UnixMs - (clock.GetMilliseconds() - MonotonicMs)) > JumpMsMax;
}
