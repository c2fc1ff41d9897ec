using ClusterLog.Checking.Logs;

namespace ClusterLog.Chaos.Workloads.Kafka;

/// <summary>
/// Recognizes the record that librdkafka can return twice during an incremental rebalance. The rebalance pauses the
/// partitions that a member keeps, and then fetches them again from the application's position, which does not yet
/// count a record that the application is just taking. librdkafka 2.16 does the same against its own mock cluster.
/// </summary>
internal sealed class RebalanceRepeats
{
    private readonly Dictionary<int, (LogRecord Record, int Rebalances)> _last = [];
    private int _rebalances;

    /// <param name="assigned">The partitions whose assignment begins.</param>
    public void OnRebalance(IEnumerable<int> assigned)
    {
        _rebalances++;
        foreach (var partition in assigned)
        {
            _last.Remove(partition);
        }
    }

    /// <summary>Whether a partition's next record is the last one that the member took before a rebalance.</summary>
    public bool IsRepeat(int partition, LogRecord record)
    {
        var isRepeat = _last.TryGetValue(partition, out var last)
            && last.Record == record
            && last.Rebalances < _rebalances;
        _last[partition] = (record, _rebalances);
        return isRepeat;
    }
}
