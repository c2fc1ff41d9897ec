namespace ClusterLog.Gateways;

/// <summary>Counts the bytes that all connections of one front end buffer. Thread safe.</summary>
internal abstract class ConnectionBudget(long bytesMax)
{
    private long _used;

    public long Used => Volatile.Read(ref _used);

    /// <summary>Whether more than half is in use. Connections then buffer as little as they can.</summary>
    public bool IsTight => Used > bytesMax / 2;

    protected long BytesMax => bytesMax;

    /// <summary>Returns the bytes in use afterwards.</summary>
    public long Add(long bytes) => Interlocked.Add(ref _used, bytes);
}
