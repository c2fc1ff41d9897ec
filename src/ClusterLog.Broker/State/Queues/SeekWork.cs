using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Has a subscription go on elsewhere in one partition. To repeat it works on records again that were done since.</summary>
/// <param name="address">The partition.</param>
/// <param name="subscription">Whose queue it is; opened where it is not yet.</param>
/// <param name="offset">From there on all records are work.</param>
/// <param name="skipsEarlier">Whether those before it are done.</param>
internal sealed class SeekWork(PartitionInfo address, SubscriptionInfo subscription, long offset, bool skipsEarlier) : QueueWork(address)
{
    private readonly TaskCompletionSource<long> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PartitionQueues? _queues;

    /// <summary>The first record that is new to the subscription then.</summary>
    /// <exception cref="BrokerException">NotLeader and the like (surely not done), or RequestTimedOut (outcome unknown).</exception>
    public Task<long> Answer => _answer.Task;

    /// <summary>The subscription whose unfinished records replace this one's, in place of the offset.</summary>
    public SubscriptionInfo? Source { get; init; }

    /// <summary>
    /// The token of a lease is the index of its entry: by that alone those who had a record before this are told from those who get it then.
    /// </summary>
    public override bool NeedsOwnEntry => true;

    /// <inheritdoc/>
    public override bool IsAdministrative => true;

    /// <inheritdoc/>
    public override bool Begin(PartitionQueues queues)
    {
        _queues = queues;
        var checkedOne = Source is not null && queues.IsGone(Source.Id) ? Source : subscription;
        if (queues.IsGone(checkedOne.Id))
        {
            Fail(ErrorCode.UnknownSubscription, $"Subscription '{checkedOne.Name}' was deleted.");
        }
        else if (WouldDropLetters(queues))
        {
            // Letters are usually stored within milliseconds, so the client's retry succeeds.
            Fail(
                ErrorCode.LeaderNotAvailable,
                $"Subscription '{subscription.Name}' has unsent dead letters in {Address}, which this seek would drop. "
                + "Let them reach their topic, or finish the upgrade.");
        }

        return !IsAnswered;
    }

    /// <inheritdoc/>
    public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes)
    {
        AddOpening(queues, subscription, changes);
        if (Source is null)
        {
            var keepsLetters = skipsEarlier && queues.SeeksKeepLetters;
            changes.Add(new SeekChange(subscription.Id, offset, skipsEarlier) { KeepsLetters = keepsLetters });
            return;
        }

        // Copied records pass no filter again. With another filter, all from the first unfinished one are scanned.
        var (own, other) = (subscription.Settings, Source.Settings);
        var isExact = subscription.Filter is null || (own.Filter, own.RoutingKeys) == (other.Filter, other.RoutingKeys);
        AddOpening(queues, Source, changes);
        changes.Add(new SeekChange(subscription.Id, queues.QueueOf(Source).LowWatermark, SkipsEarlier: true)
        {
            Source = isExact ? Source.Id : default,
            KeepsLetters = queues.SeeksKeepLetters,
        });
    }

    /// <inheritdoc/>
    public override void Take(ReadOnlySpan<QueueOutcome> outcomes)
    {
        // It has no way to fail.
    }

    protected override void OnCompleted() => _answer.TrySetResult(_queues!.QueueOf(subscription).Next);

    protected override void OnFailed(ErrorCode code, string message) =>
        _answer.TrySetException(new BrokerException(code, message) { Leader = Leader });

    private bool WouldDropLetters(PartitionQueues queues)
    {
        if (queues.SeeksKeepLetters || queues.Table.Find(subscription.Id) is not { Runs.Dead: > 0 } queue)
        {
            return false;
        }

        return Source is not null || (skipsEarlier && queue.Runs.InLetterOrder.Any(run => run.First < offset));
    }
}
