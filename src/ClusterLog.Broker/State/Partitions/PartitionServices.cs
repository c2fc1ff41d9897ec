using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>What the partitions of one broker share. Thread-safe.</summary>
internal sealed class PartitionServices
{
    /// <summary>How far the partitions' deleted keys may go; for those who compact.</summary>
    public HorizonTable Horizons { get; init; } = new();

    /// <summary>Holds the message ids that do not fit in memory; null keeps all in memory.</summary>
    public IMessageIdArchive? MessageIdArchive { get; init; }

    /// <summary>The same on every broker. Only the simulator, whose batches are small, changes it.</summary>
    public int LargeBatchBytesMin { get; init; } = LargeBatches.BytesMin;

    /// <summary>The same on every broker. Only tests and the simulator change it.</summary>
    public int ProducersMax { get; init; } = ProducerTable.ProducersMax;
}
