namespace ClusterLog.Broker.State.Quotas;

/// <summary>
/// A token bucket that holds one second's worth and can go into debt. Debt admits a batch larger than the rate, and lets a fetch be
/// charged once its size is known; System.Threading.RateLimiting allows neither. Thread-safe.
/// </summary>
internal sealed class RateBucket(TimeProvider time)
{
    private readonly Lock _lock = new();
    private double _spent;
    private long _updatedAt;

    /// <summary>Units per second; 0 is unlimited.</summary>
    public long Rate { get; set; }

    public bool IsFull => Spend(0) == 0;

    /// <summary>Milliseconds until the debt is paid; 0 if there is none.</summary>
    public double DebtMs => Rate is > 0 and var rate ? Math.Max(0, Spend(0) - rate) * 1000 / rate : 0;

    /// <returns>The units that are spent and not yet refilled.</returns>
    public double Spend(long units)
    {
        if (Rate == 0)
        {
            return 0;
        }

        lock (_lock)
        {
            var now = time.GetTimestamp();
            _spent = Math.Max(0, _spent - (time.GetElapsedTime(_updatedAt, now).TotalSeconds * Rate)) + units;
            _updatedAt = now;
            return _spent;
        }
    }
}
