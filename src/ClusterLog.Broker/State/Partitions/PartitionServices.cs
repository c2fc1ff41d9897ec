using ClusterLog.Broker.State.MessageIds;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>What the partitions of one broker share. Thread-safe.</summary>
internal sealed class PartitionServices
{
    /// <summary>How far the partitions' deleted keys may go; for those who compact.</summary>
    public HorizonTable Horizons { get; init; } = new();

    /// <summary>Holds the message ids that do not fit in memory; null keeps all in memory.</summary>
    public IMessageIdArchive? MessageIdArchive { get; init; }
}
