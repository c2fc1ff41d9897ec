using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;

namespace ClusterLog.Simulation.Workload;

/// <summary>Carries one attempt to write a batch to a broker's produce service, and the answer back.</summary>
internal sealed class ProduceCall(ProducerClient producer, ProducerBatch batch, Acks acks)
{
    private const int TimeoutMs = 8_000;

    private ClientCall? _call;

    public ProducerBatch Batch => batch;

    /// <summary>The group that the request reached; none when it reached none.</summary>
    public GroupId? Group { get; private set; }

    /// <summary>The leader that the broker named; 0 for none.</summary>
    public int LeaderHint { get; private set; }

    /// <summary>When it was sent.</summary>
    public long SentAt { get; private set; }

    public void Send(int broker, ClientLinks links, long now)
    {
        SentAt = now;
        _call = links.Call(broker, AtBroker, () => producer.OnLost(this));
    }

    /// <summary>The client waits no longer.</summary>
    public void Cancel() => _call!.Lose();

    private async void AtBroker(SimulatedBroker broker, ClientCall call)
    {
        var life = broker.Life!;
        var plan = producer.Plan;
        Group = life.Metadata.Snapshot.FindPartition(plan.Topic, plan.Partition)?.Group;
        if (Group is { } reached && !batch.Groups.Contains(reached))
        {
            batch.Groups.Add(reached);
        }

        try
        {
            var result = await new SimulatedRequest(life).ProduceAsync(
                new(plan.Topic, plan.Partition), batch.Bytes, acks, TimeoutMs, summary: batch.KafkaSummary);
            call.Answer(() => producer.OnSucceeded(this, result.BaseOffset, result.Offsets));
        }
        catch (BrokerException error)
        {
            LeaderHint = life.LeaderOf(plan.Topic, plan.Partition);
            call.Answer(() => producer.OnFailed(this, error.Code, error.Message));
        }
    }
}
