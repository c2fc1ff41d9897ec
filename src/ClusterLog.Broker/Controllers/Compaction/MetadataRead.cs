using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Compaction;

/// <summary>Waits until this broker has applied every change of the metadata that was committed before.</summary>
internal sealed class MetadataRead : PendingRead, IShardWork
{
    private const long TimeoutMs = 5_000;

    private readonly TaskCompletionSource<bool> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>False if the metadata has no leader that a majority confirms.</summary>
    public static Task<bool> TryCatchUpAsync(IShards shards, TimeProvider time)
    {
        var read = new MetadataRead { DeadlineMilliseconds = time.GetMilliseconds() + TimeoutMs };
        if (!shards.Post(GroupId.Metadata, read))
        {
            read.Abandon();
        }

        return read._answer.Task;
    }

    public void Run(Shard shard)
    {
        if (shard.Find(GroupId.Metadata) is { } replica)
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
