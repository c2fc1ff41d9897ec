namespace ClusterLog.Links.Copying;

/// <summary>Splits a link's bandwidth limit between the brokers, by max-min fairness.</summary>
internal static class BandwidthShares
{
    /// <summary>The demand of a broker that the limit holds back.</summary>
    public const long Unbounded = long.MaxValue;

    /// <summary>
    /// Returns each broker's share, in the order of the demands. The shares are at least 1, and otherwise add up to
    /// at most the limit.
    /// </summary>
    /// <param name="demands">From the reports. For a broker that did not answer, pass <see cref="Unbounded"/>.</param>
    public static long[] Split(long limit, IReadOnlyList<long> demands)
    {
        var shares = new long[demands.Count];
        var (left, brokersLeft) = (limit, demands.Count);

        // An idle broker keeps a little, so that it can start before the next split.
        var floor = limit / Math.Max(1, demands.Count) / 20;
        foreach (var broker in Enumerable.Range(0, demands.Count).OrderBy(broker => demands[broker]))
        {
            shares[broker] = Math.Min(Math.Max(demands[broker], floor), left / brokersLeft--);
            left -= shares[broker];
        }

        return [.. shares.Select(share => Math.Max(1, share + (left / demands.Count)))];
    }
}
