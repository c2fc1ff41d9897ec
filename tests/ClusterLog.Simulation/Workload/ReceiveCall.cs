using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>Carries one request for work to a broker's receive service, and the answer back.</summary>
internal sealed class ReceiveCall(WorkerClient worker, ReceiveArguments arguments, long begunAt)
{
    private ClientCall? _call;
    private SimulatedConnection? _connection;

    /// <summary>The leader that the broker named; 0 for none.</summary>
    public int LeaderHint { get; private set; }

    /// <summary>When it was sent, in the order of the history's events.</summary>
    public long BegunAt => begunAt;

    public long SentAt { get; private set; }

    /// <summary>Where the partition began when the records left the broker.</summary>
    public long StartOffset { get; private set; }

    /// <summary>The id of the subscription that gave the records.</summary>
    public LogIndex Subscription { get; private set; }

    /// <summary>Whether it was a share consumer's request. Those exist only from their feature level on.</summary>
    public bool ShrinksRetries { get; private set; }

    public void Send(int broker, World world)
    {
        SentAt = world.Now;
        _call = world.Clients.Call(broker, AtBroker, OnLost);
    }

    /// <summary>The client waits no longer.</summary>
    public void Cancel() => _call!.Lose();

    private void OnLost()
    {
        _connection?.Close();
        worker.OnNothing(this);
    }

    private async void AtBroker(SimulatedBroker broker, ClientCall call)
    {
        var life = broker.Life!;
        var plan = worker.Plan;
        ShrinksRetries = worker.ShrinksRetries && life.Metadata.Snapshot.FeatureLevel >= FeatureLevel.KafkaTools;
        _connection = worker.ConnectTo(life);
        var request = new SimulatedRequest(_connection);
        ReceiveResult? result;
        try
        {
            result = await request.ReceiveAsync(arguments with { ShrinksRetries = ShrinksRetries });
        }
        catch (BrokerException)
        {
            result = null;
        }

        if (result is null || result.Leases.Count == 0)
        {
            LeaderHint = life.LeaderOf(plan.Topic, plan.Partition);
            call.Answer(() => worker.OnNothing(this));
            return;
        }

        var group = life.Metadata.Snapshot.FindPartition(plan.Topic, plan.Partition)!.Group;
        StartOffset = (life.Shard.Find(group)?.Machine as Partition)?.FirstOffset ?? long.MaxValue;
        Subscription = life.Metadata.Snapshot.Subscriptions[plan.Subscription.Name].Id;
        call.Answer(() =>
        {
            // Until now the reply was on its way, as it waits for a client's connection in the product.
            worker.OnReceived(this, group, result);
            request.Release();
        });
    }
}
