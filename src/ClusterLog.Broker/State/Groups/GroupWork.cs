using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// One request on its way through its coordinator's shard: the work that brings it there, and the proposal that waits for its commit,
/// where it has one. To repeat any of them does no harm.
/// </summary>
internal abstract class GroupWork(PartitionInfo coordinator) : Proposal, IShardWork
{
    public PartitionInfo Coordinator { get; } = coordinator;

    /// <inheritdoc/>
    public override ErrorCode CodeWhenOutcomeUnknown => ErrorCode.NotLeader;

    /// <summary>Who leads the coordinator, where another replica does and this one knows it.</summary>
    protected (ReplicaId Replica, Term Term) Leader { get; private set; }

    protected GroupCoordinator? Machine { get; private set; }

    protected GroupError? Reason { get; set; }

    public void Refuse(GroupResult refusal)
    {
        Reason = refusal.Reason;
        Fail(refusal.Error, refusal.Message);
    }

    public void Run(Shard shard)
    {
        if (shard.Find(Coordinator.Group) is not { Machine: GroupCoordinator machine } replica)
        {
            Fail(ErrorCode.NotLeader, $"This broker holds no replica of {Coordinator}.");
            return;
        }

        shard.Touch(replica);
        Machine = machine;
        machine.Serve(this);
    }

    /// <summary>Does what was asked for: the coordinator leads, and its state holds all that was committed.</summary>
    public abstract void ServeBy(GroupCoordinator machine);

    /// <inheritdoc/>
    public void Abandon() => Fail(CodeWhenOutcomeUnknown, $"{Coordinator} has stopped on this broker.");

    /// <summary>Another replica leads: whoever waits is sent there.</summary>
    public void Redirect(ReplicaId leader, Term term)
    {
        Leader = (leader, term);
        Fail(ErrorCode.NotLeader, LeaderText.Describe($"{Coordinator}", leader, term));
    }
}

/// <summary>The same with its answer.</summary>
internal abstract class GroupWork<TAnswer>(PartitionInfo coordinator) : GroupWork(coordinator)
    where TAnswer : class
{
    private readonly TaskCompletionSource<TAnswer> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TAnswer? _found;

    /// <exception cref="BrokerException">Why there is none, with the coordinator's leader where that is another broker.</exception>
    public Task<TAnswer> Answer => _answer.Task;

    /// <summary>Answers without an entry of the log.</summary>
    public void Complete(TAnswer answer)
    {
        _found = answer;
        Complete();
    }

    /// <summary>What a command's result means to whoever asked.</summary>
    protected abstract TAnswer ToAnswer(GroupResult result);

    protected override void OnCompleted()
    {
        var result = Machine!.LastResult;
        if (_found is not null || result.Error == ErrorCode.None)
        {
            _answer.TrySetResult(_found ?? ToAnswer(result));
        }
        else
        {
            Reason = result.Reason;
            OnFailed(result.Error, result.Message);
        }
    }

    protected override void OnFailed(ErrorCode code, string message) =>
        _answer.TrySetException(new BrokerException(code, message) { Leader = Leader, Reason = Reason });
}
