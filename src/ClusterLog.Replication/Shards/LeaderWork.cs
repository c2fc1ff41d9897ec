using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Replication.Shards;

/// <summary>Reads a leader's state machine linearizably, optionally after an idempotent proposal.</summary>
/// <param name="read">Runs on the shard. May throw a <see cref="BrokerException"/>.</param>
internal sealed class LeaderWork<TMachine, TResult>(GroupId group, Func<TMachine, TResult> read, Action<TMachine, Proposal>? propose = null)
    : Proposal, IShardWork
{
    private readonly TaskCompletionSource<TResult> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TMachine? _machine;

    public override ErrorCode CodeWhenOutcomeUnknown => ErrorCode.NotLeader;

    public Task<TResult> PostAsync(IShards shards, long deadlineMilliseconds)
    {
        DeadlineMilliseconds = deadlineMilliseconds;
        shards.PostOrAbandon(group, this);
        return _result.Task;
    }

    public void Run(Shard shard)
    {
        if (shard.Find(group) is not { IsReadyToServe: true, Machine: TMachine machine } replica)
        {
            Abandon();
            return;
        }

        _machine = machine;
        if (propose is null)
        {
            replica.RequestRead(new ConfirmedRead(this) { DeadlineMilliseconds = DeadlineMilliseconds });
        }
        else
        {
            propose(machine, this);
        }
    }

    public void Abandon() => Fail(ErrorCode.NotLeader, "This broker is not the leader, or is not ready to serve yet.");

    protected override void OnCompleted()
    {
        try
        {
            _result.SetResult(read(_machine!));
        }
        catch (BrokerException error)
        {
            _result.SetException(error);
        }
    }

    protected override void OnFailed(ErrorCode code, string message) => _result.SetException(new BrokerException(code, message));

    private sealed class ConfirmedRead(Waiting work) : PendingRead
    {
        protected override void OnCompleted() => work.Complete();

        protected override void OnFailed(ErrorCode code, string message) => work.Fail(code, message);
    }
}
