using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>
/// The limits of one queue's <see cref="PendingSet"/>, which keep a partition's state within one peer frame. The leader
/// puts them into each change, because they depend on its settings.
/// </summary>
/// <param name="RecordsMax">Pending records. At the limit, gone ones are dropped, and then receives fail.</param>
/// <param name="ConsumersMax">Consumers. At the limit, one is evicted.</param>
/// <param name="ReceiptsMax">The total weight of the receipts. At the limit, the oldest are forgotten.</param>
[WireRecord]
internal sealed partial record PendingBudget(
    [WireField(Min = 0)] long RecordsMax, [WireField(Min = 1)] int ConsumersMax, [WireField(Min = 0)] int ReceiptsMax)
{
    /// <summary>A pending record takes about a tenth of the state that a leased one may take.</summary>
    public const int RecordsPerLease = 10;

    public const int LeasesPerConsumer = 10;

    private const int LeasesPerReceipt = 25;
    private const int CountMin = 32;

    /// <summary>
    /// A queue may use what the partition's other queues leave, and always its share of the leases, so that one
    /// subscription that never acknowledges cannot stop the others.
    /// </summary>
    /// <param name="partitionMax">Limits.QueueRecordsMax.</param>
    /// <param name="share">The part of that which belongs to each subscription.</param>
    public static PendingBudget Of(QueueTable table, SubscriptionInfo subscription, int partitionMax, int share)
    {
        var left = (long)RecordsPerLease * partitionMax;
        foreach (var queue in table.Queues)
        {
            left -= queue.Subscription == subscription.Id ? 0 : queue.Pending?.Count ?? 0;
        }

        var wanted = subscription.Settings.InFlightMax is > 0 and var inFlightMax ? inFlightMax : long.MaxValue;
        return new(
            Math.Min(wanted, Math.Max(share, left)),
            Math.Max(CountMin, share / LeasesPerConsumer),
            Math.Max(CountMin, share / LeasesPerReceipt));
    }
}
