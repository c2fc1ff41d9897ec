namespace ClusterLog.Client.Foundation;

/// <summary>Moments as timestamps of a clock, which no change of the time of day moves.</summary>
internal static class Timestamps
{
    /// <summary>The timestamp of the moment that is so far away; never, for an infinite time.</summary>
    public static long GetTimestampIn(this TimeProvider time, TimeSpan from) => from == Timeout.InfiniteTimeSpan
        ? long.MaxValue
        : time.GetTimestamp() + time.ToTimestamps(from);

    /// <summary>So much time, as the difference of two timestamps.</summary>
    public static long ToTimestamps(this TimeProvider time, TimeSpan span) => (long)(span.TotalSeconds * time.TimestampFrequency);

    /// <summary>How long it is until that moment, in whole milliseconds and never less; zero once it is over.</summary>
    public static TimeSpan GetTimeUntil(this TimeProvider time, long timestamp) => TimeSpan.FromMilliseconds(
        Math.Ceiling(Math.Max(0, timestamp - time.GetTimestamp()) * 1000.0 / time.TimestampFrequency));
}
