namespace ClusterLog.Broker.State.Queues.Dispatch;

/// <summary>
/// How many records one lease may take while several consumers compete for a queue. The leader's own; owned by the
/// shard of the partition.
/// </summary>
internal sealed class FairShare
{
    private const int HalfLifeMs = 100;

    /// <summary>A lease may always take a consumer's part of the recent traffic, divided by this.</summary>
    private const int RecentDivisor = 4;

    // It only grows during a burst. Dividing the remainder again would end each burst in ever smaller leases.
    private long _ofBurst;

    private long _recent;
    private long _recentPeriod;

    /// <summary>The share so far. A fast stream is spread by turns alone, so its batches stay whole.</summary>
    public long Current(int consumers, long nowMilliseconds)
    {
        Decay(nowMilliseconds);
        return Math.Max(Math.Max(1, _ofBurst), _recent / RecentDivisor / consumers);
    }

    /// <summary>Raises the share to an equal part of the records that are ready.</summary>
    public void Divide(long ready, int consumers) => _ofBurst = Math.Max(_ofBurst, (ready + consumers - 1) / consumers);

    /// <summary>The queue is empty, so the next records are a new burst.</summary>
    public void EndBurst() => _ofBurst = 0;

    public void OnLeased(long records, long nowMilliseconds)
    {
        Decay(nowMilliseconds);
        _recent += records;
    }

    private void Decay(long nowMilliseconds)
    {
        var period = nowMilliseconds / HalfLifeMs;
        _recent >>= (int)Math.Clamp(period - _recentPeriod, 0, 63);
        _recentPeriod = period;
    }
}
