namespace ClusterLog.Client;

/// <summary>
/// The number of attempts and the backoff for a record whose handler throws. The delay before attempt <c>n + 2</c> is
/// <c>min(BackoffMax, Backoff * 2^n)</c>, multiplied by a random jitter factor from 0.5 to 1.5.
/// </summary>
public sealed record RetryPolicy
{
    // 2^20 times the shortest pause is beyond any limit that makes sense, and far from an overflow.
    private const int DoublingsMax = 20;

    /// <summary>A policy with one attempt and no retries.</summary>
    public static RetryPolicy None { get; } = new() { Attempts = 1 };

    /// <summary>The maximum number of attempts per record, including the first; default 5.</summary>
    public int Attempts { get; init; } = 5;

    /// <summary>The delay before the second attempt, before jitter; default 1 s.</summary>
    public TimeSpan Backoff { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The maximum delay, before jitter; default 1 min.</summary>
    public TimeSpan BackoffMax { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Decides whether an exception is retryable; by default all are. If it returns false, the record fails permanently
    /// at once, which suits errors such as malformed data.
    /// </summary>
    public Func<Exception, bool> ShouldRetry { get; init; } = static _ => true;

    /// <summary>The pause after so many failures, 1 or more.</summary>
    /// <param name="failures">How often the handler has failed on the record.</param>
    /// <param name="random">From 0 to below 1.</param>
    internal TimeSpan PauseAfter(int failures, double random)
    {
        var full = Math.Min(BackoffMax.Ticks, Backoff.Ticks * Math.Pow(2, Math.Min(failures - 1, DoublingsMax)));
        return TimeSpan.FromTicks((long)(full * (0.5 + random)));
    }

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Attempts, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(Backoff, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(BackoffMax, Backoff);
        ArgumentNullException.ThrowIfNull(ShouldRetry);
    }
}
