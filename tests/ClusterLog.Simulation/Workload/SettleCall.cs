using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>Carries one request to settle records to a broker's settle service, and the answer back.</summary>
internal sealed class SettleCall(WorkerClient worker, HeldWork work, SettledItem item, long lastOver)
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
        var plan = worker.Plan;
        LeaderHint = life.LeaderOf(plan.Topic, plan.Partition);
        try
        {
            var sent = item with { Token = work.ClientToken };
            if (item.Details.Length > 0 && life.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Letters)
            {
                // The exception has to survive. The reason repeats it, so that a letter can be checked by itself.
                sent = sent with { Reason = item.Details };
            }

            var result = await new SimulatedRequest(life).SettleAsync(
                plan.Subscription.Name, new(plan.Topic, plan.Partition), [sent]);
            var group = life.Metadata.Snapshot.FindPartition(plan.Topic, plan.Partition)!.Group;
            StartOffset = (life.Shard.Find(group)?.Machine as Partition)?.StartOffset ?? long.MaxValue;
            call.Answer(() => worker.OnSettled(this, result.Errors[0]));
        }
        catch (BrokerException)
        {
            call.Answer(() => worker.OnUnsettled(this));
        }
    }
}
