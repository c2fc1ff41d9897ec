namespace ClusterLog.Broker.Services.Fetching;

/// <summary>
/// Things that nobody uses now, kept to be used again; the last that came back first, since the processor's caches may have it. What
/// does not fit is left to the collector, like what never comes back. Safe to use from any thread.
/// </summary>
/// <param name="bytesMax">What all of them may keep.</param>
/// <param name="eachBytesMax">What one may keep.</param>
internal sealed class SizedSpares<T>(long bytesMax, long eachBytesMax)
    where T : class
{
    private readonly Lock _lock = new();
    private readonly Stack<(T Spare, long Bytes)> _spares = new();
    private long _bytes;

    /// <summary>One that is the caller's alone from now on; null where there is none.</summary>
    public T? Take()
    {
        lock (_lock)
        {
            if (!_spares.TryPop(out var last))
            {
                return null;
            }

            _bytes -= last.Bytes;
            return last.Spare;
        }
    }

    /// <summary>Takes one that nobody will touch any more, and that keeps about so many bytes.</summary>
    public void GiveBack(T spare, long bytes)
    {
        lock (_lock)
        {
            if (bytes <= eachBytesMax && _bytes + bytes <= bytesMax)
            {
                _spares.Push((spare, bytes));
                _bytes += bytes;
            }
        }
    }
}
