namespace ClusterLog.Amqp.Consuming;

/// <summary>A consumer with what its basic.consume asked for, for the management API.</summary>
/// <param name="Prefetch">0 for no limit; null in no-ack mode.</param>
/// <param name="Arguments">An encoded field table.</param>
internal sealed record ListedConsumer(
    string Tag,
    Consumer Consumer,
    Registration Registration,
    int? Prefetch,
    bool IsExclusive,
    ReadOnlyMemory<byte> Arguments);
