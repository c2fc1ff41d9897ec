namespace ClusterLog.Replication.Shards;

/// <summary>How a replica's clock goes; a matter between the replica's shard and <see cref="AwakeReplicas"/>.</summary>
internal enum ReplicaPace
{
    /// <summary>It stands still: the group has nothing to do. Whatever the replica is told wakes it.</summary>
    Asleep,

    /// <summary>It stands still until its turn comes, for a new election would follow soon. Messages are taken meanwhile.</summary>
    Waiting,

    /// <summary>It goes: with every tick of the shard, or in turns if too many are awake.</summary>
    Awake,
}
