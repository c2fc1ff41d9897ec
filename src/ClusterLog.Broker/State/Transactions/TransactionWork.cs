using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Transactions;

/// <summary>A state machine that takes commands about transactions.</summary>
internal interface ITransactionLog<in TCommand>
{
    /// <summary>The result of the entry that was applied last.</summary>
    TransactionResult LastTransactionResult { get; }

    /// <summary>Called on a leader that is ready to serve.</summary>
    void Propose(Proposal proposal, TCommand command);
}

/// <summary>Brings one idempotent command to its group's leader, and waits until it is applied.</summary>
internal sealed class TransactionWork<TCommand>(GroupId group, TCommand command) : Proposal, IShardWork
{
    private readonly TaskCompletionSource<TransactionResult> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ITransactionLog<TCommand>? _log;

    /// <summary>Never throws. After a transient error the command may or may not be applied.</summary>
    public Task<TransactionResult> Answer => _answer.Task;

    public override ErrorCode CodeWhenOutcomeUnknown => ErrorCode.NotLeader;

    public async Task<TransactionResult> PostAsync(IShards shards, long deadlineMilliseconds)
    {
        DeadlineMilliseconds = deadlineMilliseconds;
        shards.PostOrAbandon(group, this);
        // Awaited, so that a caller's WaitAsync stays on the simulator's thread.
        return await Answer;
    }

    public void Run(Shard shard)
    {
        if (shard.Find(group) is { IsReadyToServe: true, Machine: ITransactionLog<TCommand> log })
        {
            (_log = log).Propose(this, command);
        }
        else
        {
            Fail(ErrorCode.NotLeader, $"This broker does not lead {shard.Services.NameOf(group)}.");
        }
    }

    public void Abandon() => Fail(
        CodeWhenOutcomeUnknown, "The partition or the transaction coordinator has stopped on this broker.");

    protected override void OnCompleted() => _answer.TrySetResult(_log!.LastTransactionResult);

    protected override void OnFailed(ErrorCode code, string message) => _answer.TrySetResult(new(code, message));
}
