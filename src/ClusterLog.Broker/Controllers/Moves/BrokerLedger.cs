using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>
/// What brokers hold, while moves are being decided: each decision counts for the next one. Knows which brokers may take
/// replicas: those that are active, can be reached and have disk space.
/// </summary>
internal sealed class BrokerLedger
{
    private readonly SortedDictionary<int, Entry> _brokers = [];
    private readonly MoveConditions _conditions;
    private readonly LeaderRacks _leaderRacks;

    public BrokerLedger(MetadataSnapshot snapshot, MoveConditions conditions)
    {
        _conditions = conditions;
        _leaderRacks = new(snapshot.Brokers);
        Disks = conditions.OpenLedger(snapshot);
        var load = Placement.LoadOf(snapshot);
        foreach (var broker in snapshot.Brokers.Values)
        {
            _brokers.Add(broker.BrokerId, new Entry(
                broker.Rack,
                broker.State == BrokerState.Active && conditions.Reachable.Contains(broker.BrokerId),
                load.GetValueOrDefault(broker.BrokerId)));
        }
    }

    public DiskLedger Disks { get; }

    /// <summary>The active brokers that can be reached, in the order of their ids.</summary>
    public IEnumerable<int> Usable => _brokers.Where(static pair => pair.Value.IsUsable).Select(static pair => pair.Key);

    /// <summary>Whether an active broker can store a replica of a partition.</summary>
    public bool CanTake(int broker, GroupId group, MovePurpose purpose) =>
        _conditions.Reachable.Contains(broker)
        && _conditions.FitnessOf(broker) < BrokerFitness.Unwritable
        && !_conditions.Avoided.Contains((group, broker))
        && Disks.CanTake(broker, group, purpose);

    /// <summary>Says why an active broker cannot take a replica that is needed.</summary>
    public string DescribeObstacle(int broker, GroupId group)
    {
        if (!Disks.CanTake(broker, group, MovePurpose.Needed))
        {
            return Disks.DescribeLack(broker, group);
        }

        return _conditions.DescribeUnavailable(broker) ?? $"the last move to broker {broker} made no progress";
    }

    public int ReplicasOf(int broker) => _brokers.TryGetValue(broker, out var entry) ? entry.Replicas : 0;

    public int LeadersOf(int broker) => _brokers.TryGetValue(broker, out var entry) ? entry.Leaders : 0;

    public string RackOf(int broker) => _brokers.TryGetValue(broker, out var entry) ? entry.Rack : string.Empty;

    /// <summary>How many racks some brokers are in; one without a rack is in one of its own.</summary>
    public int RacksOf(IEnumerable<int> brokers) =>
        brokers.Select(broker => RackOf(broker) is { Length: > 0 } rack ? rack : $"\0{broker}").Distinct(StringComparer.Ordinal).Count();

    /// <summary>Whether any of some brokers is in a rack that a partition prefers for its leader.</summary>
    public bool HasLeaderRack(PartitionInfo partition, IEnumerable<int> brokers) =>
        brokers.Any(broker => _leaderRacks.Prefers(partition.Config, broker));

    /// <summary>
    /// The candidate to take one more replica beside others: from a rack that has fewest of them, in a leader rack if
    /// none of them is, with the best <see cref="BrokerRank"/> and the least load. Null if there is none.
    /// </summary>
    public int? Best(PartitionInfo partition, IReadOnlyList<int> beside, IEnumerable<int> candidates) => candidates
        .OrderBy(broker => Beside(broker, beside))
        .ThenByDescending(broker => HasLeaderRack(partition, beside.Append(broker)))
        .ThenBy(broker => BrokerRank.Of(
            _conditions.FitnessOf(broker), Disks.PressureOf(broker, Disks.MissingBytes(broker, partition.Group))))
        .ThenBy(ReplicasOf)
        .ThenBy(LeadersOf)
        .ThenBy(static broker => broker)
        .Cast<int?>()
        .FirstOrDefault();

    /// <summary>
    /// The broker to do without: from the rack that has most of them, with the fullest disk and the highest load; not
    /// the first, unless all others are needed to lead.
    /// </summary>
    public int Worst(PartitionInfo partition, IReadOnlyList<int> brokers) => brokers
        .OrderByDescending(broker => HasLeaderRack(partition, brokers.Where(other => other != broker)))
        .ThenBy(broker => broker == brokers[0])
        .ThenByDescending(broker => Beside(broker, brokers))
        .ThenByDescending(broker => Disks.PressureOf(broker))
        .ThenByDescending(ReplicasOf)
        .ThenByDescending(static broker => broker)
        .First();

    /// <summary>Counts a move.</summary>
    public void Move(GroupId group, IReadOnlyList<int> from, IReadOnlyList<int> to)
    {
        Disks.Move(group, from, to);
        Count(from, -1);
        Count(to, 1);
    }

    /// <summary>How many of some other brokers are in a broker's rack.</summary>
    private int Beside(int broker, IReadOnlyCollection<int> others)
    {
        var rack = RackOf(broker);
        return rack.Length == 0 ? 0 : others.Count(other => other != broker && RackOf(other) == rack);
    }

    private void Count(IReadOnlyList<int> brokers, int change)
    {
        for (var position = 0; position < brokers.Count; position++)
        {
            if (_brokers.TryGetValue(brokers[position], out var entry))
            {
                entry.Replicas += change;
                entry.Leaders += position == 0 ? change : 0;
            }
        }
    }

    private sealed class Entry(string rack, bool isUsable, BrokerLoad load)
    {
        public string Rack { get; } = rack;

        public bool IsUsable { get; } = isUsable;

        public int Replicas { get; set; } = load.Replicas;

        public int Leaders { get; set; } = load.Leaders;
    }
}
