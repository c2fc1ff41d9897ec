using ClusterLog.Replication.Foundation.Clocks;

namespace ClusterLog.Replication.Foundation.Threads;

/// <summary>
/// The system's time for those who look after something now and then: their timers are due together, on a beat of 250 ms, and so up to
/// half of that early or late. An idle broker spends most of its time waking threads, and less for timers that share a wake. Linux
/// has <c>round_jiffies</c> for this. Safe to use from any thread.
/// </summary>
internal sealed class Beat : TimeProvider
{
    private const long IntervalMs = 250;

    private static readonly Beat OfSystem = new();

    /// <summary>The beat of the system's time; any other time as it is, since it wakes nobody.</summary>
    public static TimeProvider Of(TimeProvider time) => ClusterClock.Of(time).Local == System ? OfSystem : time;

    /// <summary>From now to the beat that is nearest to a due time. One that is sooner than a beat's interval, or never, stays.</summary>
    public static TimeSpan Round(TimeSpan dueTime, long nowMs)
    {
        var dueMs = (long)dueTime.TotalMilliseconds;
        return dueMs < IntervalMs
            ? dueTime
            : TimeSpan.FromMilliseconds(((nowMs + dueMs + (IntervalMs / 2)) / IntervalMs * IntervalMs) - nowMs);
    }

    /// <inheritdoc/>
    /// <remarks>The tick count is what the system's timers go by. Periods that are multiples of the beat stay on it.</remarks>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, Round(dueTime, Environment.TickCount64), period);
}
