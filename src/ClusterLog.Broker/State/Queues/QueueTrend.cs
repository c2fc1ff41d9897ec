namespace ClusterLog.Broker.State.Queues;

/// <summary>How fast a queue becomes longer, and is worked off, over the last seconds in which anybody looked.</summary>
internal sealed class QueueTrend
{
    /// <summary>The rates are those of the last one to two steps.</summary>
    private const long StepMilliseconds = 2_000;

    private (long At, long End, long Waiting)? _from;
    private (long At, long End, long Waiting)? _next;
    private double _donePerSecond;

    /// <summary>Records by which it grows each second; below 0 where it becomes shorter, and 0 at first.</summary>
    public double GrowthPerSecond { get; private set; }

    /// <summary>Takes how the queue is now.</summary>
    /// <param name="now">In milliseconds, by a clock that never goes back.</param>
    /// <param name="end">How many records the partition has ever had.</param>
    /// <param name="waiting">How many of them wait.</param>
    public void Look(long now, long end, long waiting)
    {
        if (_next is not { } next || now - next.At >= StepMilliseconds)
        {
            (_from, _next) = (_next, (now, end, waiting));
        }

        if (_from is { } from && now > from.At)
        {
            var seconds = (now - from.At) / 1000.0;
            GrowthPerSecond = (waiting - from.Waiting) / seconds;
            _donePerSecond = (end - waiting - (from.End - from.Waiting)) / seconds;
        }
    }

    /// <summary>How long so many records take at this rate; null where that is not known, or for ever.</summary>
    public long? MillisecondsFor(long records) =>
        records == 0 ? 0
        : _donePerSecond > 0 ? (long)Math.Ceiling(records * 1000 / _donePerSecond)
        : null;
}
