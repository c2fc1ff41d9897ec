namespace ClusterLog.Broker.Controllers.Compaction;

/// <summary>
/// Decides when to erase the WAL, which still has copies of the values that compaction has removed. That replaces files
/// which all partitions share, so it is done as seldom as their maximum lags allow. One owner; the time comes in.
/// </summary>
internal sealed class ErasureSchedule
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMinutes(1);

    private TimeSpan? _erasedAt;
    private TimeSpan? _pause;

    /// <summary>Values were removed from a topic with this <c>compaction.lag.max</c>.</summary>
    public void Add(long lagMaxMs)
    {
        var pause = TimeSpan.FromMilliseconds(lagMaxMs / CompactionLags.ReserveDivisor);
        _pause = _pause < pause ? _pause : pause;
    }

    /// <summary>Whether to erase now.</summary>
    /// <param name="now">By a monotonic clock.</param>
    public bool TryTake(TimeSpan now)
    {
        var paused = now - _erasedAt;
        if (_pause is null || paused < _pause || paused < PauseMin)
        {
            return false;
        }

        (_erasedAt, _pause) = (now, null);
        return true;
    }
}
