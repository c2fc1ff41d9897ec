using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Groups;

/// <summary>One look at a heartbeat.</summary>
internal sealed class HeartbeatWork(PartitionInfo coordinator, Heartbeat heartbeat) : GroupWork<HeartbeatAnswer>(coordinator)
{
    public override void ServeBy(GroupCoordinator machine) => machine.Take(this, heartbeat);

    protected override HeartbeatAnswer ToAnswer(GroupResult result) => HeartbeatAnswer.Again;
}
