using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Shards;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Traces;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>An operator who sees to the dead records of a partition that hold back their keys: some come again, others are dropped.</summary>
internal sealed class DeadKeysClient : IScheduled
{
    private readonly ClusterWorkload _workload;
    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly PlannedWorker _plan;

    /// <param name="plan">One of those who work on the partition.</param>
    public DeadKeysClient(ClusterWorkload workload, World world, PlannedWorker plan)
    {
        (_workload, _world, _plan) = (workload, world, plan);
        _random = ClusterWorkload.RandomOf(world, plan.Number + WorkloadPlan.FirstOperator);
    }

    public void Start() => _world.After(_random.Between(0, 10 * WorldSettings.Second), this);

    public void Run()
    {
        foreach (var broker in _world.Brokers)
        {
            if (broker.Life is { } life
                && life.Metadata.Snapshot.FindPartition(_plan.Topic, _plan.Partition) is { } partition
                && life.Metadata.Snapshot.Subscriptions.TryGetValue(_plan.Subscription.Name, out var subscription))
            {
                var history = _workload.QueueOf(_plan.Subscription, partition.Group);
                life.Post(partition.Group, new Round(life, partition, subscription, history, _world.Trace));
            }
        }

        if (!_workload.AreQueuesDrained)
        {
            _world.After(_random.Between(1, (_workload.IsProbing ? 1 : 10) * WorldSettings.Second), this);
        }
    }

    private sealed class Round(
        BrokerLife life, PartitionInfo partition, SubscriptionInfo subscription, QueueHistory history, Trace trace) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (shard.Find(partition.Group) is { IsReadyToServe: true, Machine: Partition machine }
                && machine.Queues.Table.Find(subscription.Id) is { Runs.Parked: > 0 } queue)
            {
                SettledItem[] items = [.. queue.Runs.InOrder.Where(static run => run.State == RunState.Parked).Select(Choose)];
                life.NewSettle(partition, subscription, items).Run(shard);
            }
        }

        private SettledItem Choose(QueueRun run)
        {
            // The same as long as nobody knows whether it is done: who has a record delivered again that is done does not go by its key.
            var verb = run.First % 3 == 0 ? SettleVerb.Drop : SettleVerb.Redeliver;
            history.SeenTo(run.First, (int)run.Count, isAgain: verb == SettleVerb.Redeliver);
            trace.Note($"operator: {verb} of dead {run} of {partition}");
            return new SettledItem(run.First, (int)run.Count, Token: 0, verb, DelayMs: 0, Reason: string.Empty);
        }
    }
}
