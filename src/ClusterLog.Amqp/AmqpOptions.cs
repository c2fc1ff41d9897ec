using ClusterLog.Protocol;

namespace ClusterLog.Amqp;

/// <summary>The gateway's limits.</summary>
/// <param name="MessageBytesMax">The maximum body size. A larger message closes its channel.</param>
/// <param name="MemoryBytesMax">Buffered bytes of all connections. See <see cref="MemoryBudget"/>.</param>
internal sealed record AmqpOptions(int MessageBytesMax, long MemoryBytesMax)
{
    /// <summary>The broker's record limit, for topics without their own.</summary>
    public int RecordBytesMax { get; init; } = ProtocolLimits.RecordBytesMax;

    /// <summary>Whether copies go through the caller's shared producer, for a writer of one message.</summary>
    public bool SharesProducer { get; init; }

    /// <summary>Channels per connection, negotiated with the client.</summary>
    public int ChannelsMax { get; init; } = 2047;

    /// <summary>Consumers per connection. One more closes it.</summary>
    public int ConsumersMax { get; init; } = 2_000;

    /// <summary>Unacknowledged deliveries per channel. Deliveries pause at the limit.</summary>
    public int UnackedMax { get; init; } = ushort.MaxValue;

    /// <summary>Uncommitted publishes per connection. Reading pauses at the limit.</summary>
    public int PublishBytesMax { get; init; } = 8 << 20;

    /// <summary>Partial messages and open transactions per connection. More closes it.</summary>
    public int HeldBytesMax { get; init; } = 32 << 20;

    /// <summary>A larger body counts against <see cref="LargeBodies"/> instead of the other limits.</summary>
    public int SmallBodyBytesMax { get; init; } = 1 << 20;

    /// <summary>Large bodies in partial messages and open transactions per connection. More closes it.</summary>
    public long HeldLargeBytesMax => MemoryBytesMax / 2;

    /// <summary>Unsent bytes per connection at which deliveries pause.</summary>
    public int DeliveryBytesMax { get; init; } = 256 << 10;

    /// <summary>Unsent bytes per connection at which reading pauses. Above the largest delivery, so that acks are always read.</summary>
    public int UnsentBytesMax => SmallBodyBytesMax + (4 * DeliveryBytesMax);

    /// <summary>The consumer timeout of queues and consumers that set none; null for no timeout.</summary>
    public long? ConsumerTimeoutMs { get; init; }

    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long publishing must stand still for lack of memory before it is reported as blocked.</summary>
    public TimeSpan BlockedAfter { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>A client that stalls this long in a large publish is disconnected if others wait for memory.</summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The same for a large delivery. Clients with one thread do not read while they work.</summary>
    public TimeSpan ReadStallTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long the messages of a blocked client that has disconnected wait to be stored.</summary>
    public TimeSpan AbandonedTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>A client that reads nothing for this long is disconnected.</summary>
    public TimeSpan WriteTimeout { get; init; } = TimeSpan.FromMinutes(5);
}
