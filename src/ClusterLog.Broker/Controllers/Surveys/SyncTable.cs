using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>
/// The health of all replicas and brokers, merged from the latest <see cref="SyncReport"/> of each connected broker,
/// this one included. Where reports disagree, the worst counts. Safe for use by many threads.
/// </summary>
/// <param name="isConnected">Whether this broker has a connection to another.</param>
internal sealed class SyncTable(int self, Func<int, bool> isConnected)
{
    private static readonly Comparer<SyncEntry> ByReplicaWorstFirst = Comparer<SyncEntry>.Create(
        static (left, right) => (left.Group, left.Broker, (int)right.Health)
            .CompareTo((right.Group, right.Broker, (int)left.Health)));

    private readonly Lock _gate = new();
    private readonly Dictionary<int, (BrokerFitness Fitness, SyncEntry[] Sorted)> _reports = [];

    // The sorted entries of each report that has any. Replaced whole, never changed. While a broker is away, reports
    // name all its replicas, so merging them at each update would make megabytes of garbage.
    private volatile SyncEntry[][] _outOfSync = [];
    private volatile int[] _behindBrokers = [];

    /// <summary>Whether a connected broker has a replica that is behind.</summary>
    public bool IsAnyCatchingUp => _behindBrokers.Any(IsUp);

    /// <summary>Replaces a broker's report, and drops those of brokers that are down.</summary>
    public void Update(int broker, SyncReport report)
    {
        SyncEntry[] sorted = [.. report.Replicas];
        Array.Sort(sorted, ByReplicaWorstFirst);
        lock (_gate)
        {
            _reports[broker] = (report.Fitness, sorted);
            foreach (var down in _reports.Keys.Where(sender => !IsUp(sender)).ToArray())
            {
                _reports.Remove(down);
            }

            _outOfSync = [.. _reports.Values.Select(static one => one.Sorted).Where(static one => one.Length > 0)];
            _behindBrokers = FindBehindBrokers();
        }
    }

    /// <summary>A connected broker that has sent no report, as an older version does, counts as healthy.</summary>
    public BrokerFitness FitnessOf(int broker)
    {
        if (!IsUp(broker))
        {
            return BrokerFitness.Down;
        }

        lock (_gate)
        {
            return _reports.TryGetValue(broker, out var report) ? report.Fitness : BrokerFitness.Healthy;
        }
    }

    public ReplicaHealth HealthOf(PartitionInfo partition, int broker)
    {
        var reported = IsUp(broker) ? WorstReported(partition.Group, broker) : ReplicaHealth.Offline;
        return reported == ReplicaHealth.InSync && partition.IsMovingTo(broker) ? ReplicaHealth.Behind : reported;
    }

    /// <summary>The groups whose replica on this broker is behind, unless it is still moving here.</summary>
    public IEnumerable<GroupId> FindBehind(MetadataSnapshot snapshot)
    {
        if (!_behindBrokers.Contains(self))
        {
            return [];
        }

        return Entries
            .Where(entry => entry.Broker == self && WorstReported(entry.Group, self) == ReplicaHealth.Behind)
            .Select(static entry => entry.Group)
            .Distinct()
            .Where(group => snapshot.ByGroup.GetValueOrDefault(group)?.IsMovingTo(self) != true);
    }

    /// <summary>What this broker's replicas lack, of those that are behind.</summary>
    public OwnLag FindOwnLag()
    {
        if (!_behindBrokers.Contains(self))
        {
            return OwnLag.None;
        }

        long entriesMax = 0, bytesMax = 0, bytes = 0;
        foreach (var entry in Entries.Where(entry => entry.Broker == self))
        {
            entriesMax = Math.Max(entriesMax, entry.EntriesBehind);
            bytesMax = Math.Max(bytesMax, entry.BytesBehind);
            bytes += entry.BytesBehind;
        }

        return new(entriesMax, bytesMax, bytes);
    }

    public bool IsUp(int broker) => broker == self || isConnected(broker);

    private IEnumerable<SyncEntry> Entries => _outOfSync.SelectMany(static entries => entries);

    private int[] FindBehindBrokers()
    {
        HashSet<int> behind = [];
        foreach (var (group, broker, _) in Entries)
        {
            if (!behind.Contains(broker) && WorstReported(group, broker) == ReplicaHealth.Behind)
            {
                behind.Add(broker);
            }
        }

        return [.. behind];
    }

    private ReplicaHealth WorstReported(GroupId group, int broker)
    {
        var worst = ReplicaHealth.InSync;
        foreach (var entries in _outOfSync)
        {
            // Without an exact match, the search ends at the replica's next worst entry, if it has one.
            var found = Array.BinarySearch(entries, new(group, broker, ReplicaHealth.Offline), ByReplicaWorstFirst);
            var position = found < 0 ? ~found : found;
            if (position == entries.Length)
            {
                continue;
            }

            var entry = entries[position];
            if (entry.Group == group && entry.Broker == broker && entry.Health > worst)
            {
                worst = entry.Health;
            }
        }

        return worst;
    }
}
