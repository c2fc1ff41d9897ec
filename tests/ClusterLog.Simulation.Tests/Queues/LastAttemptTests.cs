using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;

namespace ClusterLog.Simulation.Tests.Queues;

public sealed class LastAttemptTests
{
    private const int FailuresMax = 3;
    private const ulong Key = 5;

    private static readonly LogIndex Subscription = new(7);

    [Fact]
    public void Lease_ShrinksRetriesWithKeyBatches_LeavesALastAttemptBehindAnEarlierRecordOfItsKey()
    {
        var leases = Lease(shrinksRetries: true);

        Assert.Equal([0], leases.Select(static lease => lease.First));
    }

    [Fact]
    public void Lease_KeyBatchesAlone_TakesTheRestOfTheKey()
    {
        var leases = Lease(shrinksRetries: false);

        Assert.Equal([0, 1], leases.Select(static lease => lease.First));
    }

    /// <summary>Leases from a key whose first record was redriven, and whose second has one attempt left.</summary>
    private static List<QueueLease> Lease(bool shrinksRetries)
    {
        var queue = new PartitionQueue(Subscription, next: 2);
        queue.Runs.Add(new QueueRun(0, 1, RunState.Waiting) { Key = Key });
        queue.Runs.Add(new QueueRun(1, 2, RunState.Waiting) { Key = Key, At = 10, Deliveries = 2, Failures = 2 });
        var partition = new PartitionInfo("orders", 0, new GroupId(1), new LogIndex(1), [], []);
        var subscription = new SubscriptionInfo("work", "orders", Subscription, 0, 0, [0], new() { IsByKey = true });
        var work = new ReceiveWork(partition, subscription, recordsMax: 10, bytesMax: 1024, leaseMs: 100, waiter: null)
        {
            KeyBatches = true,
            ShrinksRetries = shrinksRetries,
        };
        var change = new LeaseChange(Subscription, RecordsMax: 10, LeaseMs: 100, FailuresMax, QueueLimits.None, [])
        {
            Rules = work.ChooseRules(hasQueueModel: true),
        };
        List<QueueLease> leases = [];
        queue.Lease(change, token: 20, now: 50, end: 2, leases);
        return leases;
    }
}
