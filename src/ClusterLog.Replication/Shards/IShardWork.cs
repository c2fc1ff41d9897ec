namespace ClusterLog.Replication.Shards;

/// <summary>Something for a shard to do in one of its turns: a message, a request, a tick, the end of a disk write.</summary>
internal interface IShardWork
{
    /// <summary>Whether it reads files, or takes a millisecond and more: threads that others wait for leave it to the pool.</summary>
    bool IsLong => false;

    /// <summary>
    /// Runs in a turn of the shard and must not block. An exception stops the replica that the work has touched
    /// (<see cref="Shard.Touch"/>), or, where it has touched none, the broker.
    /// </summary>
    void Run(Shard shard);

    /// <summary>
    /// The work will never run, since the shard has stopped, or has failed while it ran: whoever waits for it is told.
    /// </summary>
    void Abandon()
    {
    }
}
