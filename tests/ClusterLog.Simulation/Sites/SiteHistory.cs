using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Workload;
using static ClusterLog.Simulation.Sites.SiteLayout;

namespace ClusterLog.Simulation.Sites;

/// <summary>All that a site has committed, read from whichever replica applies it first.</summary>
internal sealed class SiteHistory
{
    private readonly Dictionary<GroupId, LogIndex> _applied = [];
    private readonly Dictionary<TopicPartition, List<long?>> _records =
        All.ToDictionary(static one => one, static _ => new List<long?>());

    /// <summary>The group's committed offset.</summary>
    public long GroupOffset { get; private set; }

    /// <summary>The offsets of the jobs that are acked or deleted.</summary>
    public HashSet<int> DoneJobs { get; } = [];

    /// <summary>Where each mirror partition's copied records start and end.</summary>
    public Dictionary<TopicPartition, MirrorPosition> Mirrors { get; } = [];

    /// <summary>The records' numbers by offset, including deleted ones. Null for a gap or an aborted record.</summary>
    public List<long?> this[TopicPartition partition] => _records[partition];

    /// <summary>The history of a copy of the disks, which has these records and then continues on its own.</summary>
    public SiteHistory Fork()
    {
        var fork = new SiteHistory();
        foreach (var (partition, records) in _records)
        {
            fork[partition].AddRange(records);
        }

        return fork;
    }

    /// <summary>Returns whether the broker has applied anything new.</summary>
    public bool Observe(SimulatedBroker broker)
    {
        var hasNews = false;
        foreach (var replica in broker.ReplicaList)
        {
            if (replica.IsStopped || replica.Applied <= _applied.GetValueOrDefault(replica.Group))
            {
                continue;
            }

            hasNews = true;
            _applied[replica.Group] = replica.Applied;
            if (replica.Machine is GroupCoordinator coordinator)
            {
                GroupOffset = coordinator.Groups.GetValueOrDefault(Group)?.FindPartition(Events.Topic, 0)?.Offset ?? 0;
                broker.World.Trace.Note($"history: the group is at {GroupOffset}");
            }
            else if (replica.Machine is Partition partition)
            {
                Observe(partition);
                broker.World.Trace.Note(
                    $"history: {partition.Address} has {partition.StartOffset} to {partition.StableOffset}");
            }
        }

        return hasNews;
    }

    private void Observe(Partition partition)
    {
        var key = new TopicPartition(partition.Address.Topic, partition.Address.Partition);
        if (!_records.TryGetValue(key, out var records))
        {
            // The dead-letter topic stays empty.
            return;
        }

        while (records.Count < partition.StableOffset)
        {
            records.Add(Read(partition, records.Count));
        }

        if (partition.MirrorProgress is not null)
        {
            Mirrors[key] = partition.Mirror.Position;
        }

        if (key == Jobs)
        {
            var queue = partition.OpenQueues.SingleOrDefault();
            DoneJobs.Clear();
            DoneJobs.UnionWith(Enumerable.Range(0, records.Count).Where(
                offset => offset < partition.StartOffset || queue?.HasUnfinished(offset, offset + 1) == false));
        }
    }

    private static long? Read(Partition partition, long offset)
    {
        var replica = partition.Replica;
        if (offset < replica.Log.FirstOffset || partition.Aborted.Contains(offset))
        {
            return null;
        }

        List<LogEntry> entries = [];
        if (!replica.Log.TryReadFrom(offset, replica.Applied, 1, entries))
        {
            entries.AddRange(replica.Log.ColdView().ReadFromOffset(offset, replica.Applied, 1));
        }

        Dictionary<long, WorkloadRecord> records = [];
        WorkloadRecord.Read(entries[0].Payload, records);
        return records.GetValueOrDefault(offset)?.Number;
    }
}
