namespace ClusterLog.Broker.Tests.Controllers.Clocks;

/// <summary>A time whose wall clock can be set wrong. The monotonic clock and the timers stay right.</summary>
internal sealed class SkewedTime(TimeProvider right) : TimeProvider
{
    private volatile int _days;

    public int Days { get => _days; set => _days = value; }

    public override long TimestampFrequency => right.TimestampFrequency;

    public override long GetTimestamp() => right.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => right.GetUtcNow().AddDays(_days);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        right.CreateTimer(callback, state, dueTime, period);
}
