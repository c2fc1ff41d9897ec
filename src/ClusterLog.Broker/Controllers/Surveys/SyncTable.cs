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
    private readonly Lock _gate = new();
    private readonly Dictionary<int, SyncReport> _reports = [];

    // Replaced whole, never changed.
    private volatile Dictionary<(GroupId Group, int Broker), ReplicaHealth> _replicas = [];
    private volatile ILookup<int, GroupId> _behindByBroker = Array.Empty<GroupId>().ToLookup(static _ => 0);

    /// <summary>Whether a connected broker has a replica that is behind.</summary>
    public bool IsAnyCatchingUp => _behindByBroker.Any(behind => IsUp(behind.Key));

    /// <summary>Replaces a broker's report, and drops those of brokers that are down.</summary>
    public void Update(int broker, SyncReport report)
    {
        lock (_gate)
        {
            _reports[broker] = report;
            foreach (var down in _reports.Keys.Where(sender => !IsUp(sender)).ToArray())
            {
                _reports.Remove(down);
            }

            var entries = _reports.Values.Sum(static one => one.Replicas.Count);
            var merged = new Dictionary<(GroupId Group, int Broker), ReplicaHealth>(entries);
            foreach (var (group, holder, health) in _reports.Values.SelectMany(static one => one.Replicas))
            {
                if (health > merged.GetValueOrDefault((group, holder)))
                {
                    merged[(group, holder)] = health;
                }
            }

            _replicas = merged;
            _behindByBroker = merged.Where(static replica => replica.Value == ReplicaHealth.Behind)
                .ToLookup(static replica => replica.Key.Broker, static replica => replica.Key.Group);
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
            return _reports.GetValueOrDefault(broker)?.Fitness ?? BrokerFitness.Healthy;
        }
    }

    public ReplicaHealth HealthOf(PartitionInfo partition, int broker)
    {
        var reported = IsUp(broker) ? _replicas.GetValueOrDefault((partition.Group, broker)) : ReplicaHealth.Offline;
        return reported == ReplicaHealth.InSync && partition.IsMovingTo(broker) ? ReplicaHealth.Behind : reported;
    }

    /// <summary>The groups whose replica on this broker is behind, unless it is still moving here.</summary>
    public IEnumerable<GroupId> FindBehind(MetadataSnapshot snapshot) =>
        _behindByBroker[self].Where(group => snapshot.ByGroup.GetValueOrDefault(group)?.IsMovingTo(self) != true);

    public bool IsUp(int broker) => broker == self || isConnected(broker);
}
