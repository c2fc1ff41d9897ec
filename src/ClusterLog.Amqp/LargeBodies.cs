namespace ClusterLog.Amqp;

/// <summary>
/// The memory for large message bodies of all connections. It is separate from <see cref="MemoryBudget"/>, so that
/// large messages cannot starve small ones. Waiters are served in order. Thread safe.
/// </summary>
internal sealed class LargeBodies(AmqpOptions options) : IDisposable
{
    /// <summary>Held from a message's header until its commit.</summary>
    public ByteLimiter Incoming { get; } = new(options.MemoryBytesMax / 4);

    /// <summary>Held from a receive until the body is written to the socket.</summary>
    public ByteLimiter Outgoing { get; } = new(options.MemoryBytesMax / 4);

    /// <summary>
    /// Lets one connection at a time exceed <see cref="Incoming"/>. Connections that interleave messages or keep them
    /// in a transaction would otherwise each wait for the memory that the others hold.
    /// </summary>
    public ByteLimiter Overdraft { get; } = new(1);

    public bool HasWaiters => Incoming.HasWaiters || Outgoing.HasWaiters || Overdraft.HasWaiters;

    public void Dispose()
    {
        Incoming.Dispose();
        Outgoing.Dispose();
        Overdraft.Dispose();
    }
}
