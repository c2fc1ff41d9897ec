using ClusterLog.Cli.Measurement;

namespace ClusterLog.Queues;

/// <summary>Records that fall due evenly within one second, and how late they came. One thread plans them, and any may count.</summary>
internal sealed class DueBurst(string name, int records, DateTimeOffset start)
{
    private readonly LatencyHistogram _lateness = new();
    private int _planned;
    private int _early;

    public DateTimeOffset Start => start;

    public TimeSpan LatenessP99 => _lateness.Percentile(0.99);

    public bool IsComplete => _lateness.Count + _early >= records;

    public bool IsRight => _lateness.Count == records && _early == 0;

    /// <summary>When the next record is due; null once there are enough.</summary>
    public DateTimeOffset? PlanNext() => _planned < records ? start.AddSeconds((double)_planned++ / records) : null;

    public void Count(TimeSpan lateness)
    {
        if (lateness < TimeSpan.Zero)
        {
            Interlocked.Increment(ref _early);
        }
        else
        {
            _lateness.Record(lateness);
        }
    }

    public override string ToString() => $"{records:N0} due in one second, {name}: {_early:N0} early, {_lateness.Count:N0} late by "
        + $"p50 {_lateness.Percentile(0.5).TotalMilliseconds:N0} ms, p99 {_lateness.Percentile(0.99).TotalMilliseconds:N0} ms, "
        + $"at most {_lateness.Max.TotalMilliseconds:N0} ms";
}
