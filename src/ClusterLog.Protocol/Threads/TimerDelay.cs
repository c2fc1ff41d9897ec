namespace ClusterLog.Protocol.Threads;

/// <summary>Delays as timers take them.</summary>
internal static class TimerDelay
{
    /// <summary>
    /// Timers drop fractions of a millisecond. A caller that waits until a deadline would wake early, and then spin.
    /// </summary>
    public static TimeSpan RoundUp(TimeSpan delay) => TimeSpan.FromMilliseconds(Math.Ceiling(delay.TotalMilliseconds));
}
