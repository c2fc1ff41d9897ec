using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>Carries one poll to a broker's fetch service, and the answer back.</summary>
internal sealed class FetchCall(ConsumerClient consumer, InvariantChecker checker, FetchPartition wanted, int waitMs)
{
    private ClientCall? _call;

    /// <summary>The broker to ask next, if this one has failed or redirected the poll; 0 for any.</summary>
    public int BrokerHint { get; private set; }

    public long SentAt { get; private set; }

    public void Send(int broker, World world)
    {
        SentAt = world.Now;
        _call = world.Clients.Call(
            broker, AtBroker, () => consumer.OnFailed(this, null, ErrorCode.RequestTimedOut, -1));
    }

    /// <summary>The client waits no longer.</summary>
    public void Cancel() => _call!.Lose();

    private async void AtBroker(SimulatedBroker broker, ClientCall call)
    {
        var life = broker.Life!;
        var group = life.Metadata.Snapshot.FindPartition(wanted.Topic, wanted.Partition)?.Group;
        var request = new SimulatedRequest(life);
        FetchedPartition fetched;
        try
        {
            fetched = await request.FetchAsync(wanted, waitMs, consumer.Rack);
        }
        catch (BrokerException error)
        {
            fetched = new(wanted.Topic, wanted.Partition, error.Code, HighWatermark: -1, LogStart: -1, Batches: []);
        }

        if (life.IsDead)
        {
            return;
        }

        if (fetched.Error != ErrorCode.None || fetched.Follower != 0)
        {
            BrokerHint = fetched.Follower != 0 ? fetched.Follower : life.LeaderOf(wanted.Topic, wanted.Partition);
            request.Release();
            call.Answer(() => consumer.OnFailed(this, group, fetched.Error, fetched.LogStart));
            return;
        }

        LogEntry[] entries = [.. fetched.Batches.Select(batch => checker.Served(group!.Value, batch.First))];
        call.Answer(() =>
        {
            // Until now the reply was on its way, as it waits for a client's connection in the product.
            consumer.OnFetched(this, group!.Value, entries);
            request.Release();
        });
    }
}
