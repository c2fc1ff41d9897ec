namespace ClusterLog.Broker.Services;

/// <summary>A sum of bytes that count in the period in which they were added and in the next one, unless they are removed before. Thread safe.</summary>
internal sealed class RecentBytes
{
    private readonly Lock _lock = new();
    private long _period;
    private long _ofPeriod;
    private long _ofPrevious;

    /// <summary>What counts in a period, which is the present one.</summary>
    public long In(long period)
    {
        lock (_lock)
        {
            MoveTo(period);
            return _ofPeriod + _ofPrevious;
        }
    }

    /// <summary>Adds bytes to a period; negative ones remove what was added to it.</summary>
    public void Add(long period, long bytes)
    {
        lock (_lock)
        {
            MoveTo(period);
            _ofPeriod += period == _period ? bytes : 0;
            _ofPrevious += period == _period - 1 ? bytes : 0;
        }
    }

    private void MoveTo(long period)
    {
        if (period > _period)
        {
            (_ofPrevious, _ofPeriod, _period) = (period == _period + 1 ? _ofPeriod : 0, 0, period);
        }
    }
}
