namespace ClusterLog.Replication.Foundation.Clocks;

/// <summary>
/// The time of day for everything that is replicated or deletes data (docs/internals/metadata.md#cluster-time). It is
/// the latest <see cref="Estimate"/> advanced by the monotonic clock, so a jump of the local wall clock has no effect
/// by itself. Timers and timestamps are the local ones. Times are Unix milliseconds. Thread safe.
/// Invariant: ConfirmedMs &lt;= EarliestMs &lt;= LatestMs, and all three are equal while a majority agrees.
/// </summary>
/// <param name="isOnlyBroker">While this is true there is nothing to compare, and the local wall clock is used.</param>
internal sealed class ClusterClock(TimeProvider local, Func<bool> isOnlyBroker) : TimeProvider
{
    /// <summary>A wall clock this close to the estimate is read directly, which avoids rounding differences.</summary>
    private const long RoundingMs = 100;

    /// <summary>Deadlines may be this far off, so two brokers a few seconds apart keep working.</summary>
    private const long UncertaintyMsMax = 10_000;

    private volatile ClockEstimate _estimate = ClockEstimate.None;

    /// <summary>This machine's clocks.</summary>
    public TimeProvider Local => local;

    public ClockEstimate Estimate
    {
        get => _estimate;
        set => _estimate = value;
    }

    public ClockTrust Trust => isOnlyBroker() ? ClockTrust.Agreed : _estimate.Trust;

    /// <summary>
    /// Why no lease, delay or expiry time may start now; null if one may. Between distant bounds, a deadline from
    /// either bound could be far too early or too late once the time is agreed.
    /// </summary>
    public string? DeadlineRefusal =>
        _estimate is { Trust: ClockTrust.Bounded } estimate
        && estimate.LatestOffset - estimate.EarliestOffset > UncertaintyMsMax
        && !isOnlyBroker()
            ? "The brokers' clocks disagree, so leases, delays and expiry times cannot be set. "
                + "Correct the clocks, or start the brokers that are down."
            : null;

    /// <summary>For ending delays, leases and timeouts: they may end late, but not early.</summary>
    public long EarliestMs => Read(_estimate, isLatest: false);

    /// <summary>For storing a time from which something ages: it may look younger than it is, but not older.</summary>
    public long LatestMs => Read(_estimate, isLatest: true);

    /// <summary>
    /// For deleting and expiring: a time that a majority of clocks has reached. Stops without a majority.
    /// </summary>
    public long ConfirmedMs
    {
        get
        {
            if (isOnlyBroker())
            {
                return LocalMs;
            }

            var estimate = _estimate;
            return Math.Min(Read(estimate, isLatest: false) - estimate.ConfirmedLag, estimate.ConfirmedUntil);
        }
    }

    /// <summary>The local wall clock.</summary>
    public long LocalMs => local.GetUtcNow().ToUnixTimeMilliseconds();

    public override long TimestampFrequency => local.TimestampFrequency;

    /// <summary>
    /// The cluster clock that <paramref name="time"/> is, or else that of a single broker with this time.
    /// </summary>
    public static ClusterClock Of(TimeProvider time) => time as ClusterClock ?? new(time, static () => true);

    /// <summary>Returns <see cref="LatestMs"/>.</summary>
    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(LatestMs);

    public override long GetTimestamp() => local.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        local.CreateTimer(callback, state, dueTime, period);

    private long Read(ClockEstimate estimate, bool isLatest)
    {
        var wall = LocalMs;
        if (estimate.Trust < ClockTrust.Bounded || isOnlyBroker())
        {
            return wall;
        }

        var estimated = local.GetMilliseconds() + (isLatest ? estimate.LatestOffset : estimate.EarliestOffset);
        return Math.Abs(wall - estimated) <= RoundingMs ? wall : estimated;
    }
}
