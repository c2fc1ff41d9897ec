using System.Collections.Immutable;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Decides which brokers hold the replicas of new partitions. Pure and deterministic. Greedy: each partition is led by
/// the broker that leads fewest, and followed by those in racks that it is not in yet, of these by those with the fewest
/// replicas. Where all begin equal, and no rack is larger than another, replicas stay within one of each other, and so do
/// leaders.
/// </summary>
/// <remarks>
/// The leader and a majority go to the fittest brokers, so that the partition takes writes at once. For the other
/// replicas racks come before fitness, because a broker's trouble passes and the placement stays. Disks
/// only order the brokers, by <see cref="BrokerRank"/>, so full or unmeasured disks never prevent a placement.
/// </remarks>
internal static class Placement
{
    /// <summary>What each registered broker holds by a snapshot.</summary>
    public static Dictionary<int, BrokerLoad> LoadOf(MetadataSnapshot snapshot)
    {
        var load = snapshot.Brokers.Keys.ToDictionary(static broker => broker, static _ => default(BrokerLoad));
        foreach (var (broker, held) in snapshot.Indexes.LoadByBroker.Where(static one => one.Value.Replicas > 0))
        {
            load[broker] = held;
        }

        return load;
    }

    /// <summary>Places a topic's new partitions on some of a snapshot's brokers.</summary>
    public static ImmutableArray<ImmutableArray<int>> Place(
        MetadataSnapshot snapshot,
        int[] brokers,
        int partitions,
        int replicas,
        TopicConfig config,
        MetadataOptions options)
    {
        var racks = new LeaderRacks(snapshot.Brokers);
        var load = LoadOf(snapshot);
        var withRoom = Array.FindAll(brokers, broker => load[broker].Replicas < options.ReplicasPerBrokerMax);
        return Spread(
            withRoom.Length >= replicas ? withRoom : brokers,
            partitions,
            replicas,
            load,
            broker => snapshot.Brokers[broker].Rack,
            options.FitnessOf,
            options.PressureOf,
            broker => racks.Prefers(config, broker));
    }

    /// <summary>The brokers of each partition, preferred leader first.</summary>
    /// <param name="brokers">The brokers to choose from; distinct, in any order.</param>
    /// <param name="partitions">How many partitions to place.</param>
    /// <param name="replicas">Replicas of each; at most as many as brokers.</param>
    /// <param name="load">What brokers hold already; nothing, where one is missing.</param>
    /// <param name="rackOf">Which rack a broker is in; empty where it is in none. Nobody is, unless given.</param>
    /// <param name="fitnessOf">How suitable a broker is now. All are healthy, unless given.</param>
    /// <param name="pressureOf">How full a broker's disk is. All have room, unless given.</param>
    /// <param name="mayLead">Whether a broker is in one of the leader racks. All are, unless given.</param>
    public static ImmutableArray<ImmutableArray<int>> Spread(
        IReadOnlyCollection<int> brokers,
        int partitions,
        int replicas,
        IReadOnlyDictionary<int, BrokerLoad> load,
        Func<int, string>? rackOf = null,
        Func<int, BrokerFitness>? fitnessOf = null,
        Func<int, DiskPressure>? pressureOf = null,
        Func<int, bool>? mayLead = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(replicas, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(replicas, brokers.Count);

        // If every broker gets every partition, the disks have no say, and leaders stay level.
        var diskOf = replicas < brokers.Count ? pressureOf : null;
        var candidates = brokers.Order().Select(broker => new Candidate(
            broker,
            rackOf?.Invoke(broker) ?? string.Empty,
            load.GetValueOrDefault(broker),
            fitnessOf?.Invoke(broker) ?? BrokerFitness.Healthy,
            diskOf?.Invoke(broker) ?? DiskPressure.Low)).ToArray();
        var placed = ImmutableArray.CreateBuilder<ImmutableArray<int>>(partitions);
        for (var partition = 0; partition < partitions; partition++)
        {
            placed.Add(PlaceOne(candidates, replicas, mayLead));
        }

        return placed.MoveToImmutable();
    }

    private static ImmutableArray<int> PlaceOne(Candidate[] candidates, int replicas, Func<int, bool>? mayLead)
    {
        // The leader comes first, so that leaders are level whatever the rest does; among brokers with equally few
        // replicas those that lead more follow, since the others' turn to lead brings them a replica anyway.
        var leader = candidates
            .OrderBy(static candidate => candidate.Rank.Writes)
            .ThenByDescending(candidate => mayLead?.Invoke(candidate.Broker))
            .ThenBy(static candidate => candidate.Rank)
            .ThenBy(static candidate => candidate.Leaders)
            .ThenBy(static candidate => candidate.Replicas)
            .ThenBy(static candidate => candidate.Broker)
            .First();
        List<Candidate> chosen = [leader];
        while (chosen.Count < replicas)
        {
            var lacksMajority = chosen.Count <= replicas / 2;

            // The leader racks are down now, and need a replica to lead when they return.
            var lacksLeader = mayLead is not null && !chosen.Exists(candidate => mayLead(candidate.Broker));
            chosen.Add(candidates
                .Where(candidate => !chosen.Contains(candidate))
                .OrderBy(candidate => lacksMajority ? candidate.Rank.Writes : BrokerFitness.Healthy)
                .ThenBy(candidate => chosen.Count(candidate.IsInRackOf))
                .ThenByDescending(candidate => lacksLeader && mayLead!(candidate.Broker))
                .ThenBy(static candidate => candidate.Rank)
                .ThenBy(static candidate => candidate.Replicas)
                .ThenByDescending(static candidate => candidate.Leaders)
                .ThenBy(static candidate => candidate.Broker)
                .First());
        }

        leader.Leaders++;
        foreach (var candidate in chosen)
        {
            candidate.Replicas++;
        }

        return [.. chosen.Select(static candidate => candidate.Broker)];
    }

    private sealed class Candidate(int broker, string rack, BrokerLoad load, BrokerFitness fitness, DiskPressure disk)
    {
        public int Broker { get; } = broker;

        public (BrokerFitness Writes, DiskPressure Disk, BrokerFitness Fitness) Rank { get; } =
            BrokerRank.Of(fitness, disk);

        public bool IsInRackOf(Candidate other) => rack.Length > 0 && rack == other.Rack;

        private string Rack => rack;

        public int Replicas { get; set; } = load.Replicas;

        public int Leaders { get; set; } = load.Leaders;
    }
}
