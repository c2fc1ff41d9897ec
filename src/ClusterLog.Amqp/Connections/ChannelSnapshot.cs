using ClusterLog.Amqp.Consuming;

namespace ClusterLog.Amqp.Connections;

/// <summary>A channel's modes and counts, for the management API.</summary>
internal sealed record ChannelSnapshot(
    int Number,
    bool Confirms,
    bool IsTransactional,
    int Prefetch,
    int Unacknowledged,
    int Unconfirmed,
    IReadOnlyList<ListedConsumer> Consumers);
