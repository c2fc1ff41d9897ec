namespace ClusterLog.Replication.Shards;

/// <summary>One place in a shard's inbox. A peer's message lies in the place itself, and so needs no object around it.</summary>
/// <param name="Work">Any other work; null for a message.</param>
/// <param name="Message">Counts where there is no other work.</param>
internal readonly record struct PostedWork(IShardWork? Work, MessageWork Message) : IShardWork
{
    /// <inheritdoc/>
    public bool IsLong => Work is { IsLong: true };

    /// <inheritdoc/>
    public void Run(Shard shard)
    {
        if (Work is null)
        {
            Message.Run(shard);
        }
        else
        {
            Work.Run(shard);
        }
    }

    /// <inheritdoc/>
    public void Abandon() => Work?.Abandon();
}
