namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// When leases began, by their tokens. These rise with time, so that some tell of the others, about. No part of the state: a replica that
/// starts knows of none from before. Owned by the shard of its group.
/// </summary>
internal sealed class LeaseTimes
{
    private const int CountMax = 1_024;

    // Ascending by token; most queues never need them.
    private List<(ulong Token, long At)>? _times;

    /// <summary>An entry has leased something.</summary>
    /// <param name="token">Its index, no lower than any before.</param>
    /// <param name="at">Its time, in Unix milliseconds.</param>
    public void Add(ulong token, long at)
    {
        _times ??= [];
        if (_times.Count == CountMax)
        {
            // Every second one will do: the older a lease is, the less it matters when exactly it began.
            _times = [.. _times.Where(static (_, i) => i % 2 == 0)];
        }

        _times.Add((token, at));
    }

    /// <summary>How long ago a lease began, in milliseconds; 0 where that is not known.</summary>
    public long Since(ulong token, long now)
    {
        var found = _times?.BinarySearch((token, long.MaxValue)) ?? -1;
        return found < -1 ? Math.Max(0, now - _times![~found - 1].At) : 0;
    }
}
