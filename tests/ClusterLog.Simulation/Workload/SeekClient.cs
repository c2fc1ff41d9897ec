using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>An operator who has work of a partition done again from somewhere on, and at times leaves out what lies before.</summary>
internal sealed class SeekClient : IScheduled
{
    private readonly ClusterWorkload _workload;
    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly PlannedWorker _plan;

    /// <param name="plan">One of those who work on the partition.</param>
    public SeekClient(ClusterWorkload workload, World world, PlannedWorker plan)
    {
        (_workload, _world, _plan) = (workload, world, plan);
        _random = ClusterWorkload.RandomOf(world, plan.Number + WorkloadPlan.FirstSeeker);
    }

    /// <summary>Begins, where there is such an operator: every fourth partition has one.</summary>
    public void Start()
    {
        if (_random.Next(4) == 0)
        {
            Wait();
        }
    }

    public void Run()
    {
        if (!_workload.IsProbing)
        {
            var (choice, skipsEarlier) = (_random.Next(), _random.Next(4) == 0);
            foreach (var broker in _world.Brokers)
            {
                _world.Clients.Call(broker.Id, (at, call) => SeekAsync(at.Life!, call, choice, skipsEarlier), static () => { });
            }

            Wait();
        }
    }

    private void Wait() => _world.After(_random.Between(10, 90) * WorldSettings.Second, this);

    private async void SeekAsync(BrokerLife life, ClientCall call, int choice, bool skipsEarlier)
    {
        var snapshot = life.Metadata.Snapshot;
        if (_workload.IsProbing
            || snapshot.FindPartition(_plan.Subscription.Topic, _plan.Partition) is not { } partition
            || !snapshot.Subscriptions.TryGetValue(_plan.Subscription.Name, out var subscription)
            || life.Shard.Find(partition.Group) is not { IsReadyToServe: true, Machine: Partition machine })
        {
            return;
        }

        var first = machine.StartOffset + (choice % (machine.HighWatermark - machine.StartOffset + 1));
        var sought = _workload.QueueOf(_plan.Subscription, partition.Group)
            .Seek(first, machine.HighWatermark, skipsEarlier, machine.Queues.SeeksKeepLetters);
        _world.Trace.Note($"operator: {sought} of {partition} for '{subscription.Name}'");
        var work = new SeekWork(partition, subscription, first, skipsEarlier)
        {
            DeadlineMilliseconds = life.Time.GetMilliseconds() + QueueWork.CommitMilliseconds,
        };
        if (!life.Post(partition.Group, work))
        {
            return;
        }

        try
        {
            await work.Answer;
            var start = (life.Shard.Find(partition.Group)?.Machine as Partition)?.StartOffset ?? long.MaxValue;
            var freed = machine.Freed;
            call.Answer(() => sought.Done(start, freed, _workload.History.NextTime()));
        }
        catch (BrokerException)
        {
            // It may be done later, or never.
        }
    }
}
