using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Controllers.Tracing;

/// <summary>Reads committed entries of a partition that is led here, commands included.</summary>
/// <param name="address">The partition.</param>
/// <param name="from">The first entry; zero for the one that holds <paramref name="offset"/>.</param>
/// <param name="offset">A record that the partition holds.</param>
/// <param name="bytesMax">The most bytes; the first entry comes whatever its size.</param>
internal sealed class LogPartWork(PartitionInfo address, LogIndex from, long offset, int bytesMax) : IShardWork
{
    private readonly TaskCompletionSource<LogPart> _read = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>What was read.</summary>
    /// <exception cref="BrokerException">NotLeader; OffsetOutOfRange: the record is deleted, or was never there.</exception>
    public Task<LogPart> Read => _read.Task;

    public void Run(Shard shard)
    {
        try
        {
            _read.TrySetResult(ReadOn(shard));
        }
        catch (Exception exception)
        {
            // Whoever asks hears of it; a failed read changes nothing in the partition.
            _read.TrySetException(exception);
        }
    }

    /// <inheritdoc/>
    public void Abandon() =>
        _read.TrySetException(new BrokerException(ErrorCode.ShuttingDown, $"{address} has stopped on this broker."));

    private LogPart ReadOn(Shard shard)
    {
        if (shard.Find(address.Group) is not { IsReadyToServe: true, Machine: Partition partition } replica)
        {
            throw new BrokerException(ErrorCode.NotLeader, $"This broker does not lead {address}.");
        }

        if (offset < partition.FirstWorkOffset || offset >= partition.HighWatermark)
        {
            throw new BrokerException(
                ErrorCode.OffsetOutOfRange,
                $"{address} starts at offset {partition.FirstWorkOffset} and ends before {partition.HighWatermark}; "
                + $"offset {offset} was requested.");
        }

        if (partition.RemoteAt(offset) is not null)
        {
            throw new BrokerException(
                ErrorCode.OffsetOutOfRange, $"Offset {offset} of {address} is only in the object store, which keeps no delivery history to trace.");
        }

        if (partition.Queues.HasUncommitted(offset, offset + 1))
        {
            throw new BrokerException(ErrorCode.OffsetOutOfRange, $"Offset {offset} of {address} is aborted, or waits for an open transaction.");
        }

        var entries = new List<LogEntry>();
        var isInMemory = from == LogIndex.Zero
            ? replica.Log.TryReadFrom(offset, replica.Applied, bytesMax, entries)
            : replica.Log.TryRead(from, replica.Applied, bytesMax, entries);
        var held = new PayloadHold();
        return new LogPart(held.AddForLong(entries), isInMemory ? null : replica.Log.ColdView(), replica.Applied, held);
    }
}
