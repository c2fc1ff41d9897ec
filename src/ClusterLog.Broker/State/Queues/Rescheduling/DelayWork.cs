using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Queues.Rescheduling;

/// <summary>Commits a <see cref="DelayChange"/>. Repeating it changes nothing more.</summary>
internal sealed class DelayWork(PartitionInfo address, DelayChange change) : QueueWork(address)
{
    private readonly TaskCompletionSource<DelayOutcome> _answer =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private QueueOutcome _outcome;

    /// <summary>Fails with a <see cref="BrokerException"/>; after a timeout the change may still apply.</summary>
    public Task<DelayOutcome> Answer => _answer.Task;

    public override bool IsAdministrative => true;

    public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes)
    {
        // The rules see only open queues, and must not drop a due time that another subscription still needs.
        foreach (var subscription in Address.ServedSubscriptions)
        {
            AddOpening(queues, subscription, changes);
        }

        changes.Add(change);
    }

    public override void Take(ReadOnlySpan<QueueOutcome> outcomes) => _outcome = outcomes[^1];

    protected override void OnCompleted()
    {
        if (_outcome.Error == ErrorCode.None)
        {
            _answer.TrySetResult(_outcome.Delay);
            return;
        }

        var limit = change.Cancels
            ? $"cancelled records in {ChangedDelays.CancelledChunksMax} blocks of {OffsetChunk.Size} offsets"
            : $"{ChangedDelays.DueTimesMax} rescheduled records that are not delivered yet";
        OnFailed(_outcome.Error, $"Nothing was changed, because {Address} has reached its limit of {limit}.");
    }

    protected override void OnFailed(ErrorCode code, string message) =>
        _answer.TrySetException(new BrokerException(code, message) { Leader = Leader });
}
