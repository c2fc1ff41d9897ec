using ClusterLog.Replication.Foundation.Clocks;

namespace ClusterLog.Broker.Controllers.Clocks;

/// <summary>
/// Derives the cluster time from the brokers' clocks. Every majority contains a correct clock, so the true time is not
/// before the time that a majority has reached, and not after the time that a majority has not passed. With all clocks
/// read, both bounds are the median.
/// </summary>
internal static class ClockVote
{
    /// <summary>Clocks that differ by no more than this agree.</summary>
    public const long ToleranceMs = 1_000;

    /// <summary>How long confirmed time advances after the last comparison with a quorum.</summary>
    public const long ConfirmationMs = 10_000;

    /// <param name="now">The monotonic clock.</param>
    /// <param name="own">The offset of the local wall clock.</param>
    public static ClockEstimate Decide(
        ClockEstimate previous, long now, long own, IReadOnlyList<ClockSample> peers, ClockVoters voters)
    {
        ClockSample[] clocks = [new(own, own), .. peers];
        var quorum = voters.Quorum(clocks.Length);
        var agreed = previous.Trust == ClockTrust.Agreed
            ? previous.EarliestOffset
            : peers.Select(static peer => peer.Agreed).FirstOrDefault(static offset => offset is not null);
        if (clocks.Length < quorum)
        {
            var held = agreed is { } offset ? Agree(offset, own)
                : peers.Count > 0 ? Bound(Bounds(clocks, clocks.Length), own, peers)
                : previous.Trust == ClockTrust.None && voters.LeadsAlone ? new(ClockTrust.Local, 0, 0)
                : previous with { HasMajority = false };
            return held with { ConfirmedLag = previous.ConfirmedLag, ConfirmedUntil = previous.ConfirmedUntil };
        }

        var (low, high) = Bounds(clocks, quorum);
        var isNarrow = high - low <= ToleranceMs;

        // A quorum that old versions have lowered may be one wrong clock, which must not be passed on as agreed.
        var estimate = isNarrow && quorum >= voters.Majority ? Agree(low, own)
            : agreed is { } earlier ? Agree(Math.Clamp(earlier, low, high), own)
            : Bound((low, high), own, peers);
        var lag = isNarrow ? 0 : Math.Max(0, estimate.EarliestOffset - low);
        return estimate with
        {
            ConfirmedLag = lag,
            ConfirmedUntil = now + estimate.EarliestOffset - lag + ConfirmationMs,
            HasMajority = isNarrow,
        };
    }

    // Low <= High, because two quorums share a clock.
    private static (long Low, long High) Bounds(ClockSample[] clocks, int quorum) => (
        clocks.Select(static clock => clock.Low).OrderDescending().ElementAt(quorum - 1),
        clocks.Select(static clock => clock.High).Order().ElementAt(quorum - 1));

    // A correct local clock is better than a sample, which has the network's jitter.
    private static ClockEstimate Agree(long offset, long own) => Math.Abs(own - offset) <= ToleranceMs
        ? new(ClockTrust.Agreed, own, own)
        : new(ClockTrust.Agreed, offset, offset) { Skew = own - offset };

    private static ClockEstimate Bound((long Low, long High) bounds, long own, IReadOnlyList<ClockSample> peers)
    {
        var skew = peers.Select(peer => own - Math.Clamp(own, peer.Low, peer.High)).DefaultIfEmpty().MaxBy(Math.Abs);
        return new(ClockTrust.Bounded, bounds.Low, bounds.High) { Skew = Math.Abs(skew) > ToleranceMs ? skew : 0 };
    }
}
