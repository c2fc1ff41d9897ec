namespace ClusterLog.Storage.Payloads;

/// <summary>
/// Blocks of memory that nobody uses now. Those that stay so give their pages back to the system: the collector would do that only at a
/// full collection, which a broker that makes little garbage hardly ever has. Thread safe.
/// </summary>
/// <param name="releasePages">Called for a block that nobody else has.</param>
internal sealed class SurplusBlocks<T>(Action<T> releasePages)
    where T : class
{
    private readonly Lock _gate = new();

    // The collector must not have these: it would keep their pages.
    private readonly List<T> _resident = [];

    // These are used again until it has them.
    private readonly Stack<WeakReference<T>> _released = new();

    // So many of the first resident blocks were not needed since the last trim.
    private int _unneeded;

    /// <summary>How many still have their pages.</summary>
    public int ResidentCount
    {
        get
        {
            lock (_gate)
            {
                return _resident.Count;
            }
        }
    }

    /// <summary>Takes one that nobody will touch any more.</summary>
    public void Add(T block)
    {
        lock (_gate)
        {
            _resident.Add(block);
        }
    }

    /// <summary>Of those that have their pages, the one that came last; null where there is none.</summary>
    public T? TakeResident()
    {
        lock (_gate)
        {
            if (_resident is not [.., var block])
            {
                return null;
            }

            _resident.RemoveAt(_resident.Count - 1);
            _unneeded = Math.Min(_unneeded, _resident.Count);
            return block;
        }
    }

    /// <summary>One that has given its pages back; null where there is none.</summary>
    public T? TakeReleased()
    {
        lock (_gate)
        {
            while (_released.TryPop(out var weak))
            {
                if (weak.TryGetTarget(out var block))
                {
                    return block;
                }
            }

            return null;
        }
    }

    /// <summary>Releases the pages of those that were not needed since the last call. To be called now and then.</summary>
    /// <returns>How many they are.</returns>
    public int Trim()
    {
        List<T> blocks;
        lock (_gate)
        {
            blocks = _resident[.._unneeded];
            _resident.RemoveRange(0, _unneeded);
            _unneeded = _resident.Count;
        }

        foreach (var block in blocks)
        {
            releasePages(block);
            lock (_gate)
            {
                _released.Push(new(block));
            }
        }

        return blocks.Count;
    }
}
