using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>The part of a receive that makes its records pending instead of leased.</summary>
/// <param name="RequestId">Identifies a retry; 0 for none.</param>
/// <param name="AutoAcks">Whether the records are acknowledged at once, so that they need no room.</param>
internal sealed record NamedReceive(string Consumer, long RequestId, bool AutoAcks)
{
    /// <summary>How often a consumer that finds no records is still noted in the log.</summary>
    private const long SeenStepMs = 60_000;

    /// <summary>Notes the poll on the leader. True if it needs a log entry even though no record is ready.</summary>
    public bool NotePoll(PendingSet? pending, long now)
    {
        if (pending?.FindHolder(Consumer) is not { } holder)
        {
            return true;
        }

        holder.PolledAt = now;
        return now - holder.SeenAt > SeenStepMs || pending.Receipts.Find(RequestId) is not null;
    }

    public DeliverChange ToChange(LeaseChange lease, PendingBudget budget) => new(
        lease.Subscription, RequestId, AutoAcks ? budget with { RecordsMax = long.MaxValue } : budget, Consumer, lease);

    /// <summary>The message of <see cref="Protocol.ErrorCode.TooManyPending"/>.</summary>
    public static string DescribeLimit(PartitionQueues queues, SubscriptionInfo subscription, PartitionInfo place) =>
        $"Subscription '{subscription.Name}' has {queues.QueueOf(subscription).Pending?.Count} pending records in "
        + $"{place}; the limit is {queues.BudgetOf(subscription).RecordsMax}. Acknowledge some of them.";
}
