namespace ClusterLog.Client.EntityFrameworkCore;

/// <summary>Options for the inbox of one consumer group or subscription.</summary>
public sealed record InboxOptions
{
    /// <summary>
    /// How long a handled record is remembered; default 7 days, at most 100 years. A later duplicate is handled again.
    /// </summary>
    public TimeSpan Retention { get; init; } = TimeSpan.FromDays(7);

    /// <summary>How often expired rows are deleted, 1,000 per statement; default 1 min, from 1 ms to 1 day.</summary>
    public TimeSpan CleanupInterval { get; init; } = TimeSpan.FromMinutes(1);

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(Retention, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Retention, TimeSpan.FromDays(36_525));
        OutboxOptions.ValidateInterval(CleanupInterval, nameof(CleanupInterval));
    }
}
