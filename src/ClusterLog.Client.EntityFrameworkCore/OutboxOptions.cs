namespace ClusterLog.Client.EntityFrameworkCore;

/// <summary>Options for the outbox relay. Durations are from 1 ms to 1 day.</summary>
public sealed record OutboxOptions
{
    /// <summary>
    /// How often an idle relay looks for rows; default 500 ms. A commit in the relay's own process wakes it at once.
    /// </summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long the lease must stay unchanged before another instance takes over; default 10 s. An instance that shuts
    /// down releases it at once.
    /// </summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How often records that the cluster refused are tried again; default 30 s.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The maximum rows read at once, from 1 to 10,000; default 1,000. One read also ends at 16 MiB.</summary>
    public int BatchSize { get; init; } = 1000;

    internal static void ValidateInterval(TimeSpan value, string name)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.FromMilliseconds(1), name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value, TimeSpan.FromDays(1), name);
    }

    internal void Validate()
    {
        ValidateInterval(PollInterval, nameof(PollInterval));
        ValidateInterval(LeaseDuration, nameof(LeaseDuration));
        ValidateInterval(RetryInterval, nameof(RetryInterval));
        ArgumentOutOfRangeException.ThrowIfLessThan(BatchSize, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(BatchSize, 10_000);
    }
}
