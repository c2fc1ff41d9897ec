namespace ClusterLog.Replication.Foundation.Clocks;

/// <summary>
/// The result of comparing clocks. An offset is Unix time minus the local monotonic clock, so setting the local wall
/// clock does not change it. All values are in milliseconds. Immutable.
/// </summary>
/// <param name="EarliestOffset">The earliest that the time may be.</param>
/// <param name="LatestOffset">The latest that it may be; the same as the earliest once it is agreed.</param>
internal sealed record ClockEstimate(ClockTrust Trust, long EarliestOffset, long LatestOffset)
{
    public static ClockEstimate None { get; } = new(ClockTrust.None, 0, 0);

    /// <summary>How far the time that a majority of clocks has reached is behind the earliest time.</summary>
    public long ConfirmedLag { get; init; }

    /// <summary>
    /// The Unix time at which confirmed time stops, unless a majority answers again; 0 before the first.
    /// </summary>
    public long ConfirmedUntil { get; init; }

    /// <summary>Whether a majority of clocks agreed in this comparison.</summary>
    public bool HasMajority { get; init; }

    /// <summary>
    /// How far the local clock is ahead of the agreed time, or else of the most distant peer; 0 if tolerable.
    /// </summary>
    public long Skew { get; init; }
}
