namespace ClusterLog.Broker.Foundation.Options;

/// <summary>
/// How many records a <see cref="State.Queues.Sorting.Backlog"/> has in memory at most, 40 to 50 bytes for each. Of what has no room the log is read again,
/// or the timetable on disk. Each is at least 4.
/// </summary>
internal sealed record BacklogSizes
{
    /// <summary>Of those that are ready in key order. Otherwise of each priority, up to 4,096.</summary>
    public int ReadyMax { get; init; } = 65_536;

    /// <summary>How many offsets the further ready records of each priority may span, at one bit each.</summary>
    public int ReadySpanMax { get; init; } = 1 << 24;

    /// <summary>From so many bytes of ready records on, those among priorities or delays are spilled.</summary>
    public long SpillBytesMin { get; init; } = 1 << 20;

    /// <summary>Of those that are not due yet.</summary>
    public int DelayedMax { get; init; } = 262_144;

    /// <summary>Of those that wait for one key.</summary>
    public int OfKeyMax { get; init; } = 1_000;

    /// <summary>Of those that wait for any key; beyond that one for each.</summary>
    public int OfKeysMax { get; init; } = 262_144;
}
