using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Removes chosen records from a queue without leasing them or their neighbours. Records behind a new one that stays
/// are left until the leader has sorted the queue, so the caller repeats it.
/// </summary>
internal sealed class RemoveWork(
    PartitionInfo address, SubscriptionInfo subscription, IReadOnlyList<(long First, long End)> ranges)
    : QueueWork(address)
{
    private readonly TaskCompletionSource<long> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _removed;

    /// <summary>How many records were removed. Fails with a <see cref="BrokerException"/>.</summary>
    public Task<long> Answer => _answer.Task;

    public override bool IsAdministrative => true;

    public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes)
    {
        var before = changes.Count;
        queues.AddDiscard(subscription, ranges, DiscardReason.Purged, changes);
        if (changes.Count > before && changes[^1] is DiscardChange discard)
        {
            changes[^1] = discard with { DeadLetters = false };
        }
    }

    public override void Take(ReadOnlySpan<QueueOutcome> outcomes) =>
        _removed = outcomes.IsEmpty ? 0 : outcomes[^1].Discarded;

    protected override void OnCompleted() => _answer.TrySetResult(_removed);

    protected override void OnFailed(ErrorCode code, string message) =>
        _answer.TrySetException(new BrokerException(code, message) { Leader = Leader });
}
