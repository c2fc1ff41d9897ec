using ClusterLog.Protocol;

namespace ClusterLog.Redis.Streams;

/// <summary>
/// Moves <c>$</c> back to the time when its XREAD arrived. The leader reports the stream's end later, in a failover by
/// seconds, and other brokers may have added entries by then. The times of the ids tell which. Pure.
/// </summary>
internal static class ArrivalPoint
{
    /// <summary>After this long, repeating entries is better than the risk of skipping those of such a wait.</summary>
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(1);

    /// <summary>The id after which the read starts.</summary>
    /// <param name="end">The stream's last id, as its leader has just reported it.</param>
    /// <param name="waited">The time since the command arrived.</param>
    public static RecordId Find(RecordId end, DateTimeOffset now, TimeSpan waited)
    {
        // One timestamp from the future is the time of all later ids. Every XREAD would return those entries again.
        var isAheadOfClock = end.Time > (now + waited).ToUnixTimeMilliseconds();
        if (isAheadOfClock && waited < LongWait)
        {
            return end;
        }

        var arrival = RecordId.LastAt((now - waited).ToUnixTimeMilliseconds());
        return arrival < end ? arrival : end;
    }
}
