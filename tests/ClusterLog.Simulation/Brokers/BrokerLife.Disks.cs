using ClusterLog.Broker.Controllers.Balancing;
using ClusterLog.Raft;

namespace ClusterLog.Simulation.Brokers;

/// <content>Reports of full disks between brokers.</content>
internal sealed partial class BrokerLife
{
    private Task _diskReport = Task.CompletedTask;

    public DiskReporter Disks => field ??= new DiskReporter(
        Shard.Services,
        this,
        Mesh,
        () => _world.Brokers.Select(static broker => new ReplicaId(broker.Id)).Where(Mesh.IsConnected),
        () => Metadata.Snapshot.ByGroup.Keys.Order());

    private void ReportDisk()
    {
        if (_diskReport.IsCompleted)
        {
            _diskReport.GetAwaiter().GetResult();
            _diskReport = Disks.RunOnceAsync(CancellationToken.None);
        }
    }
}
