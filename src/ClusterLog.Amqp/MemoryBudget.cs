namespace ClusterLog.Amqp;

/// <summary>Counts the bytes that all connections buffer. Thread safe.</summary>
internal sealed class MemoryBudget(AmqpOptions options) : IDisposable
{
    private long _used;

    public LargeBodies Large { get; } = new(options);

    public long Used => Volatile.Read(ref _used);

    /// <summary>Connections then publish and receive one message at a time, and only consumers without unacknowledged messages receive.</summary>
    public bool IsTight => Used > options.MemoryBytesMax / 2;

    /// <summary>New messages then wait. The rest is kept for deliveries, which free a full disk.</summary>
    public bool IsLow => Used > options.MemoryBytesMax / 4 * 3;

    /// <summary>
    /// Deliveries then pause, and a connection that starts a second message or opens a channel is closed.
    /// </summary>
    public bool IsFull => Used > options.MemoryBytesMax;

    public void Add(long bytes) => Interlocked.Add(ref _used, bytes);

    public void Dispose() => Large.Dispose();
}
