using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Dispatch;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>One request for work: does at the broker what the product's handler does, for one partition and as long as it takes.</summary>
internal sealed class ReceiveAttempt(WorkerClient worker, int recordsMax, int bytesMax, long begunAt)
{
    private ClientCall? _call;

    /// <summary>The leader that the broker named; 0 for none.</summary>
    public int LeaderHint { get; private set; }

    /// <summary>When it was sent, in the order of the history's events.</summary>
    public long BegunAt => begunAt;

    public long SentAt { get; private set; }

    /// <summary>Where the partition began when the records left the broker.</summary>
    public long StartOffset { get; private set; }

    public void Send(int broker, World world)
    {
        SentAt = world.Now;
        _call = world.Clients.Call(broker, AtBroker, () => worker.OnNothing(this));
    }

    /// <summary>The client waits no longer.</summary>
    public void Cancel() => _call!.Lose();

    private void AtBroker(SimulatedBroker broker, ClientCall call)
    {
        var life = broker.Life!;
        var snapshot = life.Metadata.Snapshot;
        if (snapshot.FindPartition(worker.Plan.Topic, worker.Plan.Partition) is { } partition
            && snapshot.Subscriptions.TryGetValue(worker.Plan.Subscription.Name, out var subscription))
        {
            LeaderHint = life.Leaders.LeaderOf(partition.Group).Leader.Value;
            ServeAsync(life, call, partition, subscription);
        }
        else
        {
            call.Answer(() => worker.OnNothing(this));
        }
    }

    private async void ServeAsync(BrokerLife life, ClientCall call, PartitionInfo partition, SubscriptionInfo subscription)
    {
        // Workers see up to two competitors, so that leases are cut to shares.
        var consumers = new ConsumerCount(life.Time);
        for (var i = 0; i <= worker.Plan.Number % 3; i++)
        {
            consumers.Enter();
        }

        var awaitedEnd = long.MaxValue;
        while (true)
        {
            var waiter = new ReceiveWaiter();
            var work = new ReceiveWork(partition, subscription, recordsMax, bytesMax, worker.Plan.LeaseMs, waiter)
            {
                DeadlineMilliseconds = life.Time.GetMilliseconds() + QueueWork.CommitMilliseconds,
                Consumers = consumers,
                AwaitedEnd = awaitedEnd,
                Holder = $"worker {worker.Plan.Number}",
                Isolation = worker.Plan.Number % 2 == 0 ? IsolationMode.ByBroker : IsolationMode.ByClient,
                KeyBatches = worker.KeyBatches,
                ShrinksRetries = worker.ShrinksRetries,
            };
            if (!life.Post(partition.Group, work))
            {
                return;
            }

            var received = await work.Answer;
            if (received.Code != ErrorCode.None)
            {
                call.Answer(() => worker.OnNothing(this));
                return;
            }

            awaitedEnd = received.AwaitedEnd is { } end ? Math.Min(awaitedEnd, end) : long.MaxValue;
            if (received.Leases.Count == 0)
            {
                waiter.Rest();
                var wokenBy = await WaitAsync(life, waiter, received.NextDueAt);
                if (waiter.LeaseOf(wokenBy) is { } lease)
                {
                    received = await lease.Answer;
                }

                if (received.Leases.Count == 0 && wokenBy is { } group && call.IsEnded)
                {
                    life.Post(group, new NudgeWork(group));
                }
            }

            if (received.Leases.Count > 0 && await TryGiveAsync(life, call, partition, subscription, received.Leases))
            {
                return;
            }

            if (call.IsEnded)
            {
                return;
            }
        }
    }

    private static async Task<GroupId?> WaitAsync(BrokerLife life, ReceiveWaiter waiter, long dueAt)
    {
        var left = Math.Max(0, dueAt - life.Clock.EarliestMs);
        var due = dueAt == long.MaxValue ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(left);
        using var timer = life.Time.CreateTimer(_ => waiter.Wake(), null, due, Timeout.InfiniteTimeSpan);
        return await waiter.Woken;
    }

    private async Task<bool> TryGiveAsync(
        BrokerLife life, ClientCall call, PartitionInfo partition, SubscriptionInfo subscription, IReadOnlyList<QueueLease> leases)
    {
        var memory = life.Leases.NewBuffers();
        var unread = leases;
        try
        {
            var read = await life.Leases.ReadAsync(partition, leases, bytesMax, memory, life.ReadAhead.Of(partition.Group, subscription.Id));
            unread = read.Surplus;
            if (read.Leases.Count == 0)
            {
                return false;
            }

            StartOffset = (life.Shard.Find(partition.Group)?.Machine as Partition)?.FirstOffset ?? long.MaxValue;
            call.Answer(() =>
            {
                // Until now the reply was on its way, as it waits for a client's connection in the product.
                worker.OnReceived(this, partition.Group, read);
                memory.Dispose();
            });
        }
        catch (BrokerException)
        {
            call.Answer(() => worker.OnNothing(this));
        }
        finally
        {
            Release(life, partition, subscription, unread);
        }

        return true;
    }

    private static void Release(
        BrokerLife life, PartitionInfo partition, SubscriptionInfo subscription, IReadOnlyList<QueueLease> leases)
    {
        if (leases.Count > 0)
        {
            SettledItem[] items = [.. leases.Select(static lease => new SettledItem(
                lease.First, lease.Count, lease.Token, SettleVerb.Return, DelayMs: 0, Reason: string.Empty))];
            life.Post(partition.Group, life.NewSettle(partition, subscription, items));
        }
    }
}
