using ClusterLog.Broker.State.Quotas;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Copying;

/// <summary>Keeps one broker's fetches of a link within its share of the link's limit. Thread safe.</summary>
internal sealed class Bandwidth(TimeProvider time)
{
    /// <summary>Without news from the controller for this long, the brokers go back to equal shares.</summary>
    public const long ShareAgeMsMax = 10_000;

    private const long WindowMs = 1_000;
    private const double SleepMsMax = 100;
    private const int FetchesPerSecond = 10;

    /// <summary>Several times a partition's overhead in a response, so that most of a small limit is records.</summary>
    private const int FetchBytesPerPartitionMin = 256;

    private readonly Lock _gate = new();
    private readonly RateBucket _bucket = new(time);
    private (long Value, long AtMs) _share;
    private (long StartMs, long Bytes, long RateBefore) _window = (time.GetMilliseconds(), 0, 0);
    private long _throttledUntilMs = long.MinValue;

    /// <summary>The bytes per second that the controller gave this broker; 0 for an equal share.</summary>
    public long Share
    {
        get
        {
            lock (_gate)
            {
                return time.GetMilliseconds() - _share.AtMs <= ShareAgeMsMax ? _share.Value : 0;
            }
        }

        set
        {
            lock (_gate)
            {
                _share = (value, time.GetMilliseconds());
            }
        }
    }

    /// <summary>The recent rate with room to grow, or unbounded if the share holds the broker back.</summary>
    public long Demand
    {
        get
        {
            lock (_gate)
            {
                Count(0);
                return time.GetMilliseconds() < _throttledUntilMs
                    ? BandwidthShares.Unbounded
                    : Math.Max(_window.RateBefore, _window.Bytes) * 5 / 4;
            }
        }
    }

    /// <summary>Applies the link's limit, where 0 is unlimited, and the current share.</summary>
    public void Configure(long limit, int brokers)
    {
        var share = Share is > 0 and var given ? Math.Min(given, limit) : limit / Math.Max(1, brokers);
        _bucket.Rate = limit <= 0 ? 0 : Math.Max(1, share);
    }

    /// <summary>The largest fetch that keeps progress smooth.</summary>
    public long FetchBytesMax(int partitions) => _bucket.Rate is > 0 and var rate
        ? Math.Max(rate / FetchesPerSecond, (long)partitions * FetchBytesPerPartitionMin)
        : long.MaxValue;

    /// <summary>Waits until earlier fetches are paid for.</summary>
    public async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        while (_bucket.DebtMs is > 0 and var debtMs)
        {
            lock (_gate)
            {
                _throttledUntilMs = time.GetMilliseconds() + (2 * WindowMs);
            }

            // In steps, because a larger share pays the debt sooner.
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Clamp(debtMs, 1, SleepMsMax)), time, cancellationToken);
        }
    }

    public void Spend(int bytes)
    {
        _bucket.Spend(bytes);
        lock (_gate)
        {
            Count(bytes);
        }
    }

    private void Count(int bytes)
    {
        var elapsedMs = time.GetMilliseconds() - _window.StartMs;
        if (elapsedMs >= WindowMs)
        {
            _window = (_window.StartMs + elapsedMs, 0, _window.Bytes * 1000 / elapsedMs);
        }

        _window.Bytes += bytes;
    }
}
