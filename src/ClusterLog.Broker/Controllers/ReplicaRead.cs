using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers;

/// <summary>Waits until this broker's replica of a group has applied everything that was committed before.</summary>
internal sealed class ReplicaRead(GroupId group) : PendingRead, IShardWork
{
    private readonly TaskCompletionSource<bool> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>False if the group has no leader that a majority confirms.</summary>
    public static Task<bool> TryCatchUpAsync(IShards shards, GroupId group, TimeProvider time, long timeoutMs = 5_000)
    {
        var read = new ReplicaRead(group) { DeadlineMilliseconds = time.GetMilliseconds() + timeoutMs };
        shards.PostOrAbandon(group, read);
        return read._answer.Task;
    }

    public void Run(Shard shard)
    {
        if (shard.Find(group) is { } replica)
        {
            replica.RequestRead(this);
        }
        else
        {
            Abandon();
        }
    }

    public void Abandon() => _answer.TrySetResult(false);

    protected override void OnCompleted() => _answer.TrySetResult(true);

    protected override void OnFailed(ErrorCode code, string message) => _answer.TrySetResult(false);
}
