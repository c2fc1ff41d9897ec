namespace ClusterLog.Replication.Shards;

/// <summary>One tick of the broker's clock for a shard's replicas.</summary>
/// <param name="maintains">Whether their lazy work is done too.</param>
internal sealed class TickWork(bool maintains) : IShardWork
{
    /// <inheritdoc/>
    public bool IsLong => maintains;

    public void Run(Shard shard)
    {
        // Whoever waits for a write is told of it; a leader to whom nobody writes any more must not keep its place.
        shard.StopFailed();
        if (maintains)
        {
            shard.LeaveFullDisks();
        }

        shard.Tick(maintains);
    }
}
