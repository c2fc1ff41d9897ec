namespace ClusterLog.Replication.Foundation.Sockets;

/// <summary>
/// How the connections that share a thread which waits for sockets get their turns: one that always has more to read would keep the
/// thread, so after some reads in a row it goes on on the pool. One that waits in between has let go of the thread, and is spared the
/// wake of another. For the loop of one connection.
/// </summary>
/// <param name="time">The clock.</param>
internal sealed class SocketFairness(TimeProvider time)
{
    /// <summary>How many reads in a row.</summary>
    public const int ReadsMax = 16;

    /// <summary>A read of few bytes that takes longer has waited for the socket.</summary>
    public static readonly TimeSpan ReadTimeMax = TimeSpan.FromMicroseconds(100);

    private long _askedAt;
    private int _reads;

    /// <summary>Whether the connection is to yield once it has handled the last read, before it takes back the memory of that.</summary>
    public bool MustYield => _reads == ReadsMax;

    /// <summary>A read begins.</summary>
    public void BeginRead() => _askedAt = time.GetTimestamp();

    /// <summary>It has ended, with so many bytes.</summary>
    public void EndRead(long bytes)
    {
        var hasWaited = bytes < ReadThrottle.BytesMin && time.GetElapsedTime(_askedAt) > ReadTimeMax;
        _reads = hasWaited ? 1 : (_reads % ReadsMax) + 1;
    }
}
