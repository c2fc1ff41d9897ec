using ClusterLog.Broker.Controllers.Clocks;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Clocks;

namespace ClusterLog.Simulation.Brokers;

/// <content>The cluster time.</content>
internal sealed partial class BrokerLife
{
    private readonly ClockMonitor _clocks;

    public ClusterClock Clock { get; }

    private ClockMonitor NewClockMonitor(SimulatedLoggers loggers) =>
        new(Clock, Mesh, ClockVoters, () => Post(GroupId.Metadata, new ClockChangedWork()), loggers.Logger);

    private ClockVoters ClockVoters() => new(
        _world.Brokers.Count,
        [.. _world.Brokers.Select(static broker => broker.Id).Where(id => Mesh.IsConnected(new ReplicaId(id)))],
        OldPeers: 0,
        Metadata.IsLeader);
}
