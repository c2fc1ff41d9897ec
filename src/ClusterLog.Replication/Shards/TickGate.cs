namespace ClusterLog.Replication.Shards;

/// <summary>
/// Drops ticks while a shard is behind. Otherwise its timeouts would expire while the answers wait in its own inbox,
/// and each tick would add heartbeats to the backlog. Thread safe, with one thread posting.
/// </summary>
internal sealed class TickGate(ShardInbox inbox, int electionTicks)
{
    private readonly int _queuedMax = Math.Max(1, electionTicks / 2);
    private int _queued;
    private TickWork? _maintenanceDue;

    public void Post(TickWork tick)
    {
        _maintenanceDue = tick.IsLong ? tick : _maintenanceDue;
        if (Volatile.Read(ref _queued) < _queuedMax)
        {
            Interlocked.Increment(ref _queued);
            inbox.Post(new QueuedTick(this, _maintenanceDue ?? tick));
            _maintenanceDue = null;
        }
    }

    private sealed class QueuedTick(TickGate gate, TickWork tick) : IShardWork
    {
        public bool IsLong => tick.IsLong;

        public void Run(Shard shard)
        {
            Interlocked.Decrement(ref gate._queued);
            tick.Run(shard);
        }
    }
}
