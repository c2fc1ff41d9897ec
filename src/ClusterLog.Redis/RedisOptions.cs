using ClusterLog.Protocol;

namespace ClusterLog.Redis;

/// <summary>The gateway's limits.</summary>
/// <param name="MemoryBytesMax">Large commands, queued transactions and unsent replies of all connections.</param>
internal sealed record RedisOptions(long MemoryBytesMax)
{
    /// <summary>The version that clients see. They choose their commands by it.</summary>
    public const string Version = "7.0.15";

    /// <summary>The arguments of one command, at 4 bytes more each. A larger command gets an error.</summary>
    public int CommandBytesMax { get; init; } = ProtocolLimits.LargeRecordBytesMax + (1 << 20);

    /// <summary>The commands between MULTI and EXEC. More aborts the transaction.</summary>
    public int TransactionBytesMax { get; init; } = 64 << 20;

    /// <summary>
    /// Unsent replies per connection at which reading pauses. It is high because many clients send a whole pipeline
    /// before they read.
    /// </summary>
    public int UnsentBytesMax { get; init; } = 64 << 20;

    /// <summary>If a login is required, a connection without one is closed after this time.</summary>
    public TimeSpan LoginTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>How long a large command waits for memory before it gets an error.</summary>
    public TimeSpan MemoryTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>While memory is short, a client that holds some without progress is closed after this time.</summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>A client that reads nothing of its replies for this long is closed.</summary>
    public TimeSpan WriteTimeout { get; init; } = TimeSpan.FromMinutes(5);
}
