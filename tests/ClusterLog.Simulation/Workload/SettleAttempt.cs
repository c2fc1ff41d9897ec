using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>One request to settle records: does at the broker what the product's handler does.</summary>
internal sealed class SettleAttempt(WorkerClient worker, HeldWork work, SettledItem item, long lastOver)
{
    private ClientCall? _call;

    public HeldWork Work => work;

    public SettledItem Item => item;

    /// <summary>See <see cref="Invariants.QueueHistory.LastOver"/>, as of when it was sent.</summary>
    public long LastOver => lastOver;

    /// <summary>Where the partition began when it was answered: of records that are deleted nothing is said.</summary>
    public long StartOffset { get; private set; }

    /// <summary>The leader that the broker named; 0 for none.</summary>
    public int LeaderHint { get; private set; }

    public long SentAt { get; private set; }

    public void Send(int broker, World world)
    {
        SentAt = world.Now;
        _call = world.Clients.Call(broker, AtBroker, () => worker.OnUnsettled(this));
    }

    /// <summary>The client waits no longer.</summary>
    public void Cancel() => _call!.Lose();

    private async void AtBroker(SimulatedBroker broker, ClientCall call)
    {
        var life = broker.Life!;
        var snapshot = life.Metadata.Snapshot;
        if (snapshot.FindPartition(worker.Plan.Topic, worker.Plan.Partition) is not { } partition
            || !snapshot.Subscriptions.TryGetValue(worker.Plan.Subscription.Name, out var subscription))
        {
            call.Answer(() => worker.OnUnsettled(this));
            return;
        }

        LeaderHint = life.Leaders.LeaderOf(partition.Group).Leader.Value;
        var settle = life.NewSettle(partition, subscription, [item]);
        if (!life.Post(partition.Group, settle))
        {
            return;
        }

        try
        {
            var errors = await settle.Answer;
            StartOffset = (life.Shard.Find(partition.Group)?.Machine as Partition)?.StartOffset ?? long.MaxValue;
            call.Answer(() => worker.OnSettled(this, errors[0]));
        }
        catch (BrokerException)
        {
            call.Answer(() => worker.OnUnsettled(this));
        }
    }
}
