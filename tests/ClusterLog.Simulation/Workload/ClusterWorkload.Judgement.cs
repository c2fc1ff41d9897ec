using ClusterLog.Broker.State.Partitions;
using ClusterLog.Checking.Logs;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <content>What the clients did and saw, judged as a whole.</content>
internal sealed partial class ClusterWorkload
{
    private readonly List<LogEntry> _read = [];

    /// <inheritdoc/>
    public void OnEnded(World world)
    {
        foreach (var partition in Newest(world).ByGroup.Values)
        {
            if (!partition.Config.MayHaveCompacted
                && !IsOfLetters(partition)
                && FindLeader(world, partition.Group) is { } leader)
            {
                ReadToEnd(leader);
            }
        }

        JudgeWork(world);

        _scan.Look();
        var report = History.Check();
        if (!report.IsClean)
        {
            throw new ViolationException(nameof(Invariant.LogHistory), report.ToString());
        }
    }

    private void ReadToEnd(Replica leader)
    {
        var records = new List<LogRecord>();
        var start = ((Partition)leader.Machine).FirstOffset;
        foreach (var entry in ReadEntries(leader, start))
        {
            ConsumerClient.Read(Checker.WithFreed(leader.Group, entry), start, records);
        }

        History.FinalReads.Add(new FinalRead(0, History.NameOf(leader.Group), start, records));
    }

    private IEnumerable<LogEntry> ReadEntries(Replica leader, long offset)
    {
        var end = leader.Log.NextOffset;
        while (offset < end)
        {
            _read.Clear();
            IReadOnlyList<LogEntry> entries = ((Partition)leader.Machine).RemoteAt(offset) is { } manifest ? _world.Tiered!.Read(leader.Group, manifest, offset)
                : leader.Log.TryReadFrom(offset, leader.Applied, int.MaxValue, _read) ? _read
                : leader.Log.ColdView().ReadFromOffset(offset, leader.Applied, int.MaxValue);
            if (entries.Count == 0)
            {
                throw new ViolationException(
                    nameof(Invariant.DenseOffsets), $"group {leader.Group}: nothing can be read at offset {offset} of {end}");
            }

            foreach (var entry in entries)
            {
                if (entry.Kind == EntryKind.Data)
                {
                    yield return entry;
                }
            }

            offset = entries[^1].NextOffset;
        }
    }
}
