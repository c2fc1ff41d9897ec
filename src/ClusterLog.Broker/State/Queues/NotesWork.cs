using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Has the leader write down what it has noted, so that the log tells of all leases.</summary>
/// <param name="address">The partition.</param>
internal sealed class NotesWork(PartitionInfo address) : QueueWork(address)
{
    private readonly TaskCompletionSource _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes once it is applied.</summary>
    /// <exception cref="BrokerException">NotLeader and the like.</exception>
    public Task Answer => _answer.Task;

    /// <inheritdoc/>
    public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes)
    {
        // Notes go with every entry.
    }

    /// <inheritdoc/>
    public override void Take(ReadOnlySpan<QueueOutcome> outcomes)
    {
        // It has changed nothing.
    }

    protected override void OnCompleted() => _answer.TrySetResult();

    protected override void OnFailed(ErrorCode code, string message) =>
        _answer.TrySetException(new BrokerException(code, message) { Leader = Leader });
}
