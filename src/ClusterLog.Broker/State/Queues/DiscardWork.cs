using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Commits one <see cref="DiscardChange"/>.</summary>
internal sealed class DiscardWork(PartitionInfo address, SubscriptionInfo subscription, DiscardChange change) : QueueWork(address)
{
    private readonly TaskCompletionSource<(long, BrokerException?)> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _discarded;

    /// <summary>Never fails, so nobody has to wait for it.</summary>
    public Task<(long Discarded, BrokerException? Error)> Answer => _answer.Task;

    public override bool IsAdministrative => true;

    public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes)
    {
        AddOpening(queues, subscription, changes);
        changes.Add(change);
    }

    public override void Take(ReadOnlySpan<QueueOutcome> outcomes) => _discarded = outcomes[^1].Discarded;

    protected override void OnCompleted() => _answer.TrySetResult((_discarded, null));

    protected override void OnFailed(ErrorCode code, string message) => _answer.TrySetResult((0, new BrokerException(code, message) { Leader = Leader }));
}
