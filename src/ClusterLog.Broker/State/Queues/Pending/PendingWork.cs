using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>Commits one <see cref="PendingChange"/> other than a delivery.</summary>
/// <param name="create">Runs on the shard, at the end of the turn.</param>
internal sealed class PendingWork(
    PartitionInfo address, SubscriptionInfo subscription, Func<PartitionQueues, PendingBudget, PendingChange> create)
    : QueueWork(address)
{
    private readonly Promise<(PendingReceipt?, BrokerException?)> _answer = new();
    private PartitionQueues? _queues;
    private long _proposedAt;
    private QueueOutcome _outcome;

    /// <summary>The result or the error. Never fails, so nobody has to wait for it.</summary>
    public Task<(PendingReceipt? Receipt, BrokerException? Error)> Answer => _answer.Task;

    /// <summary>Whether it seeks, which voids leases as a <see cref="SeekWork"/> does.</summary>
    public bool Seeks { get; init; }

    public override bool NeedsOwnEntry => Seeks;

    public override bool IsAdministrative => true;

    private string DeletedMessage => $"Subscription '{subscription.Name}' was deleted.";

    public override bool Begin(PartitionQueues queues)
    {
        _queues = queues;
        if (queues.IsGone(subscription.Id))
        {
            Fail(ErrorCode.UnknownSubscription, DeletedMessage);
        }

        return !IsAnswered;
    }

    public override void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes)
    {
        AddOpening(queues, subscription, changes);
        changes.Add(create(queues, queues.BudgetOf(subscription)));
        _proposedAt = unixNow;
    }

    public override void Take(ReadOnlySpan<QueueOutcome> outcomes) => _outcome = outcomes[^1];

    protected override void OnCompleted()
    {
        if (_outcome.Error == ErrorCode.TooManyPending)
        {
            OnFailed(_outcome.Error, NamedReceive.DescribeLimit(_queues!, subscription, Address));
        }
        else if (_outcome.Receipt is null)
        {
            OnFailed(ErrorCode.UnknownSubscription, DeletedMessage);
        }
        else
        {
            if (_outcome.Leases.Count > 0)
            {
                _queues!.Note(LeaseNote.OfPending(subscription.Id, _proposedAt, _outcome.Leases));
            }

            _answer.TryGive((_outcome.Receipt, null));
        }
    }

    protected override void OnFailed(ErrorCode code, string message) =>
        _answer.TryGive((null, new BrokerException(code, message) { Leader = Leader }));
}
