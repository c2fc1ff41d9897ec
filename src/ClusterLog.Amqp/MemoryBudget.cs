using ClusterLog.Gateways;

namespace ClusterLog.Amqp;

/// <summary>
/// While it is tight, connections publish and receive one message at a time, and only consumers without unacknowledged
/// messages receive. Thread safe.
/// </summary>
internal sealed class MemoryBudget(AmqpOptions options) : ConnectionBudget(options.MemoryBytesMax), IDisposable
{
    public LargeBodies Large { get; } = new(options);

    /// <summary>New messages then wait. The rest is kept for deliveries, which free a full disk.</summary>
    public bool IsLow => Used > BytesMax / 4 * 3;

    /// <summary>
    /// Deliveries then pause, and a connection that starts a second message or opens a channel is closed.
    /// </summary>
    public bool IsFull => Used > BytesMax;

    public void Dispose() => Large.Dispose();
}
