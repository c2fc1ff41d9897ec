namespace ClusterLog.Protocol.Threads;

/// <summary>
/// Raises the thread pool's minimum while a broker handles large records. Copying, checking or reading one occupies a
/// thread for long, and the pool, which starts with one thread per core, adds threads too slowly: pings, ticks and
/// shard turns would wait in its queue. With more threads, the OS scheduler lets them pass. Small records alone keep
/// the usual minimum, at which one thread takes many work items without a wake-up. Thread safe.
/// </summary>
internal static class PoolHeadroom
{
    /// <summary>Enough for the disk reads and the large requests and responses that run at once.</summary>
    private const int ExtraThreads = 32;

    private const int HoldSeconds = 60;

    private static readonly Lock Gate = new();
    private static int _secondsLeft;
    private static int _usualThreads;

    /// <summary>Call it before working on a large record.</summary>
    public static void Raise()
    {
        lock (Gate)
        {
            if (_secondsLeft == 0)
            {
                ThreadPool.GetMinThreads(out _usualThreads, out var ports);
                ThreadPool.SetMinThreads(_usualThreads + ExtraThreads, ports);
            }

            _secondsLeft = HoldSeconds;
        }
    }

    /// <summary>Call it once a second. Restores the minimum after a minute without large records.</summary>
    public static void Tick()
    {
        lock (Gate)
        {
            if (_secondsLeft > 0 && --_secondsLeft == 0)
            {
                // A minimum that the host has set meanwhile stays.
                ThreadPool.GetMinThreads(out var threads, out var ports);
                ThreadPool.SetMinThreads(threads == _usualThreads + ExtraThreads ? _usualThreads : threads, ports);
            }
        }
    }
}
