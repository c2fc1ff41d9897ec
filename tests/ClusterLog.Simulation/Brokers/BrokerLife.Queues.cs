using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Delays;
using ClusterLog.Broker.State.Queues.Spilling;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using ClusterLog.Simulation.Disk;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Simulation.Brokers;

/// <content>The work that subscriptions hand out, and what becomes of it when it is given up.</content>
internal sealed partial class BrokerLife
{
    private readonly DeadLetterCourier _courier;
    private readonly QueueSorter _sorter;
    private readonly SimulatedRandom _pauses;

    /// <summary>Reads the records of leases.</summary>
    public LeaseReader Leases { get; }

    /// <summary>Has delayed records that are due soon.</summary>
    public ReadAhead ReadAhead { get; }

    /// <summary>A request to settle records, as the product's handler makes it.</summary>
    public SettleWork NewSettle(PartitionInfo partition, SubscriptionInfo subscription, IReadOnlyList<SettledItem> items) =>
        new(partition, subscription, items, _pauses)
        {
            DeadlineMilliseconds = Time.GetMilliseconds() + QueueWork.CommitMilliseconds,
            KeepsReasons = Metadata.Snapshot.FeatureLevel >= FeatureLevel.Reasons,
            ReplicatesDetails = Metadata.Snapshot.FeatureLevel >= FeatureLevel.Letters,
        };

    private LetterBox NewLetterBox() =>
        new(this, () => Metadata.Snapshot, RefuseWrite, ClusterWorkload.RecordBytesMax, Time);

    private DeadLetterCourier NewCourier(LetterBox box, SimulatedLoggers loggers) =>
        new(_broker.Id, this, Leases, box, Mesh, Leaders, () => Metadata.Snapshot, Clock, loggers.Logger);

    /// <summary>Timetables and spills last for one life, on a disk of their own. They fail with the broker's.</summary>
    private QueueSorter NewSorter(SimulatedLoggers loggers)
    {
        var disk = new SimulatedDisk(_pauses, writesAreDirect: false);
        var timetables = new Timetables(disk, () => Storage.State == StorageState.Ok, loggers.Logger);
        Leases.Spill = new RecordSpill(
            disk, () => Storage.State == StorageState.Ok ? disk.FreeBytes : 0, loggers.Logger);
        return new QueueSorter(this, Leases, timetables, Time, loggers.Logger, _world.Settings.SortReadBytes);
    }

    private BrokerException? RefuseWrite(PartitionInfo partition) =>
        WriteCheck.RefuseLetters(Shard.Services, partition, _broker.Id);

    public Task<IReadOnlyList<LogEntry>> ReadColdAsync(PartitionInfo partition, Func<IReadOnlyList<LogEntry>> read)
    {
        var source = new TaskCompletionSource<IReadOnlyList<LogEntry>>(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(() =>
        {
            try
            {
                source.SetResult(read());
            }
            catch (Exception damage) when (damage is CorruptLogException or IOException)
            {
                if (damage is CorruptLogException corrupt)
                {
                    Post(partition.Group, new DamageWork(partition.Group, corrupt));
                }

                source.SetException(new BrokerException(ErrorCode.StorageFailed, damage.Message));
            }
        });
        return source.Task;
    }
}
