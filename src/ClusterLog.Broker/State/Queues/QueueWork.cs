using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// One request to a partition's queues on its way through the partition's shard. All that arrive in one turn share an entry of the
/// log, unless one needs its own, and each takes from it what its own changes came to.
/// </summary>
/// <param name="address">The partition.</param>
internal abstract class QueueWork(PartitionInfo address) : Waiting, IShardWork
{
    /// <summary>How long a request waits for its commit that names no time, in milliseconds.</summary>
    public const int CommitMilliseconds = 10_000;

    public PartitionInfo Address { get; } = address;

    /// <summary>Whether no other request's changes may stand in the same entry.</summary>
    public virtual bool NeedsOwnEntry => false;

    /// <summary>Whether it stores a time in the future, such as the end of a lease or of a backoff.</summary>
    public virtual bool SetsDeadline => false;

    /// <summary>Whether it removes or requeues records without a lease, which a mirror refuses.</summary>
    public virtual bool IsAdministrative => false;

    /// <summary>Whether this ends leases whose records a receive did not deliver.</summary>
    public bool EndsUndelivered { get; init; }

    /// <summary>Who leads the partition, where another replica does and this one knows it.</summary>
    protected (ReplicaId Replica, Term Term) Leader { get; private set; }

    public void Run(Shard shard)
    {
        if (shard.Find(Address.Group) is not { Machine: IQueueHost partition } replica)
        {
            Fail(ErrorCode.NotLeader, $"This broker holds no replica of {Address}.");
            return;
        }

        shard.Touch(replica);
        partition.Queues.Add(this);
    }

    /// <inheritdoc/>
    public void Abandon() => Fail(ErrorCode.RequestTimedOut, $"{Address} has stopped on this broker.");

    /// <inheritdoc cref="Proposal.OnLeadershipLost"/>
    public virtual void OnLeadershipLost(string message) => Fail(ErrorCode.RequestTimedOut, message);

    /// <summary>Another replica leads: whoever waits is sent there. Nothing was changed.</summary>
    public void Redirect(ReplicaId leader, Term term)
    {
        Leader = (leader, term);
        Fail(ErrorCode.NotLeader, LeaderText.Describe($"{Address}", leader, term));
    }

    /// <summary>
    /// Whether there is anything to change; where there is not it has been answered. The partition leads, and its state holds all that
    /// was committed.
    /// </summary>
    public virtual bool Begin(PartitionQueues queues) => true;

    /// <summary>Says what to change, at the end of the turn.</summary>
    /// <param name="queues">As they were when the last committed entry was applied; others may be under way.</param>
    /// <param name="unixNow">The time of the command, in Unix milliseconds.</param>
    /// <param name="changes">Gets the changes; others' stand in it already.</param>
    public abstract void AddChanges(PartitionQueues queues, long unixNow, List<QueueChange> changes);

    /// <summary>The entry is applied. <see cref="Waiting.Complete"/> follows.</summary>
    /// <param name="outcomes">One for each change that was added, in their order.</param>
    public abstract void Take(ReadOnlySpan<QueueOutcome> outcomes);

    /// <summary>Adds the change that opens the queue of a subscription, where it is not open yet.</summary>
    protected void AddOpening(PartitionQueues queues, SubscriptionInfo subscription, List<QueueChange> changes)
    {
        if (queues.Table.Find(subscription.Id) is null)
        {
            changes.Add(new OpenChange(subscription.Id, subscription.StartOf(Address)));
        }
    }
}
