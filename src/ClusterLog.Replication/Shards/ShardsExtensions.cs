using ClusterLog.Raft;

namespace ClusterLog.Replication.Shards;

/// <summary>What can be done with the way into the shards.</summary>
internal static class ShardsExtensions
{
    /// <summary>Posts work to the shard of a group, or abandons it if the broker has stopped its shards.</summary>
    public static void PostOrAbandon(this IShards shards, GroupId group, IShardWork work)
    {
        if (!shards.Post(group, work))
        {
            work.Abandon();
        }
    }

    /// <summary>Runs a question on the shard of a group, and gives its answer. For rare calls: it allocates.</summary>
    /// <exception cref="OperationCanceledException">The broker has stopped its shards.</exception>
    public static Task<T> AskAsync<T>(this IShards shards, GroupId group, Func<Shard, T> question)
    {
        var work = new AskWork<T>(question);
        shards.PostOrAbandon(group, work);
        return work.Answer;
    }
}
