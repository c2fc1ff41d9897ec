namespace ClusterLog.Protocol.Tracking;

/// <summary>
/// What a front end reports about one connection to the broker's registry. The gateways, which do not reference the
/// broker, find it among the connection's features. Thread safe.
/// </summary>
internal sealed class TrackedConnection
{
    private long _bytesIn;
    private long _bytesOut;

    /// <summary>Null until a front end has taken the connection.</summary>
    public IConnectionOwner? Owner { get; set; }

    /// <summary>Whether it has a user. Set it for a connection that is not listed, such as a console's.</summary>
    public bool HasLogin { get => field || Owner?.Identity is not null; set; }

    public RecentUses Uses { get; } = new();

    /// <summary>Tells whether the kernel holds bytes that the transport has not read yet.</summary>
    public Func<bool>? SocketHasInput { get; set; }

    /// <summary>The bytes received and sent, without the overhead of TLS.</summary>
    public (long In, long Out) Bytes => (Volatile.Read(ref _bytesIn), Volatile.Read(ref _bytesOut));

    public void CountIn(long bytes) => Interlocked.Add(ref _bytesIn, bytes);

    public void CountOut(long bytes) => Interlocked.Add(ref _bytesOut, bytes);
}
