using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Machines;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Counts the records that a deletion takes from subscriptions that no worker has asked yet. Those have no queue in the
/// partition, which would count them itself. Used on the group's shard only.
/// </summary>
internal readonly struct UnopenedWork
{
    private readonly IQueueHost _partition;
    private readonly long _before;

    /// <summary>To be created just before the deletion.</summary>
    public UnopenedWork(IQueueHost partition)
    {
        _partition = partition;
        _before = CountRecords();
    }

    /// <summary>To be called just after it.</summary>
    public void CountDeleted()
    {
        if (_before > 0)
        {
            _partition.Replica.Host().Metrics.QueuesChanged(new QueueCounts(Trimmed: _before - CountRecords()));
        }
    }

    private long CountRecords()
    {
        // As for open queues, only one replica counts, and a mirror deletes what its source has finished.
        var address = _partition.Address;
        if (!_partition.Replica.AppliesOwnEntries || address.Config.IsMirror)
        {
            return 0;
        }

        var records = 0L;
        foreach (var subscription in address.Subscriptions)
        {
            var first = Math.Max(_partition.StartOffset, subscription.StartOf(address));
            if (first < _partition.HighWatermark && _partition.Queues.Table.Find(subscription.Id) is null)
            {
                records += _partition.Records.Count(first, _partition.HighWatermark);
            }
        }

        return records;
    }
}
