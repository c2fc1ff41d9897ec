namespace ClusterLog.Broker.State.Queues.Spilling;

/// <summary>Which of the records that are being sorted are worth spilling.</summary>
/// <param name="Now">In Unix milliseconds.</param>
/// <param name="DueFrom">Records that are due from this time on are spilled: 0 for all.</param>
internal sealed record SpillRule(long Now, long DueFrom)
{
    /// <summary>After a shorter delay, a record's batch is probably still in memory.</summary>
    private const long DelayMsMin = 5_000;

    /// <summary>Scattered due times cost more reads than priorities, so a smaller backlog is spilled.</summary>
    private const int DelayedDivisor = 16;

    /// <summary>Null where workers keep up, so that a queue without a backlog writes nothing twice.</summary>
    /// <param name="readyBytes">Of the waiting records that are not known to be delayed.</param>
    /// <param name="delayedBytes">Of the others.</param>
    /// <param name="bytesMin">See <see cref="Foundation.Options.BacklogSizes.SpillBytesMin"/>.</param>
    public static SpillRule? For(long readyBytes, long delayedBytes, long bytesMin, long now)
    {
        if (readyBytes >= bytesMin)
        {
            return new SpillRule(now, DueFrom: 0);
        }

        return readyBytes + delayedBytes >= bytesMin / DelayedDivisor ? new SpillRule(now, now + DelayMsMin) : null;
    }
}
