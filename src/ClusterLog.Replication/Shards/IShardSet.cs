namespace ClusterLog.Replication.Shards;

/// <summary>All shards of a broker, as the client services use them. The simulator has one without threads.</summary>
internal interface IShardSet : IShards
{
    /// <summary>What the shards share.</summary>
    ShardServices Services { get; }

    /// <summary>Asks every shard.</summary>
    Task<IReadOnlyList<T>> AskAllAsync<T>(Func<Shard, T> question);

    /// <summary>Posts the same work to every shard.</summary>
    void PostToAll(IShardWork work);
}
