using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Reads committed entries of one partition, from an offset on: once, and without waiting for more.</summary>
internal sealed class FetchWork(PartitionInfo address, long offset, int bytesMax, bool isForWork = false) : IShardWork
{
    private readonly Promise<PartitionRead> _read = new();

    public Task<PartitionRead> Read => _read.Task;

    /// <inheritdoc cref="PartitionQuestion.IsLeased"/>
    public bool IsLeased { get; init; }

    /// <inheritdoc cref="PartitionQuestion.IsUncommitted"/>
    public bool IsUncommitted { get; init; }

    private PartitionQuestion Question =>
        new(address, offset, bytesMax) { IsForWork = isForWork, IsLeased = IsLeased, IsUncommitted = IsUncommitted };

    public void Run(Shard shard)
    {
        try
        {
            _read.TryGive(Question.ReadOn(shard, [], new PayloadHold()));
        }
        catch (Exception exception)
        {
            // Who has asked hears of it; a failed read changes nothing in the partition.
            _read.TryFail(exception);
        }
    }

    /// <inheritdoc/>
    public void Abandon() => _read.TryGive(Question.Abandoned());
}
