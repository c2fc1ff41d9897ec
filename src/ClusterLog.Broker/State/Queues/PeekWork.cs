using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Queues;

/// <summary>What a partition shows of a queue.</summary>
/// <param name="Runs">In the order in which workers get them.</param>
/// <param name="Unsorted">Where there may be more, since the log is being read for it: see <see cref="Received.Unsorted"/>.</param>
internal sealed record Peeked(IReadOnlyList<QueueRun> Runs, (long First, long HighWatermark)? Unsorted);

/// <summary>
/// Looks at records of a subscription in one partition, and takes none. Has the log read for them as a receive does: what is passed over
/// by that, by the settings of this time, is noted in the log, and only a seek brings it back.
/// </summary>
/// <param name="address">The partition.</param>
/// <param name="subscription">Whose queue it is.</param>
/// <param name="state">Which records.</param>
/// <param name="recordsMax">The most records, 1 or more.</param>
internal sealed class PeekWork(PartitionInfo address, SubscriptionInfo subscription, WorkState state, int recordsMax) : QueueWork(address)
{
    private readonly TaskCompletionSource<Peeked> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PartitionQueues? _queues;

    /// <inheritdoc cref="LetterQueues.ParksDead"/>
    public bool ParksDead { get; init; }

    /// <summary>What there is.</summary>
    /// <exception cref="BrokerException">NotLeader and the like.</exception>
    public Task<Peeked> Answer => _answer.Task;

    /// <inheritdoc/>
    public override bool Begin(PartitionQueues queues)
    {
        _queues = queues;
        Complete();
        return false;
    }

    /// <inheritdoc/>
    public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes)
    {
        // It is answered before it would come to that.
    }

    /// <inheritdoc/>
    public override void Take(ReadOnlySpan<QueueOutcome> outcomes)
    {
        // As AddChanges.
    }

    protected override void OnCompleted() => _answer.TrySetResult(
        new Peeked(_queues!.Peek(subscription, state, recordsMax, ParksDead), _queues.FindUnsorted(subscription)));

    protected override void OnFailed(ErrorCode code, string message) =>
        _answer.TrySetException(new BrokerException(code, message) { Leader = Leader });
}
