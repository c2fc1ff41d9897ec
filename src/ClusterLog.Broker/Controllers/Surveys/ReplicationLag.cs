using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Partitions;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>How far followers are behind this broker's leaders, as the leaders know.</summary>
/// <param name="UnderReplicated">Groups led here of which a voter is not connected, or is not being fed entry after entry.</param>
/// <param name="EntriesByBroker">The most entries that a follower on each broker lacks of one group.</param>
internal sealed record ReplicationLag(int UnderReplicated, IReadOnlyDictionary<int, long> EntriesByBroker)
{
    public static ReplicationLag None { get; } = new(0, new Dictionary<int, long>());

    /// <summary>About the most bytes that a follower on each broker lacks of one group.</summary>
    public IReadOnlyDictionary<int, long> BytesByBroker { get; init; } = new Dictionary<int, long>();

    /// <summary>Partitions of which voters are missing, and how many, as many as are shown.</summary>
    public IReadOnlyList<PartitionTrouble> MissingReplicas { get; init; } = [];

    /// <summary>Looks at what one shard leads.</summary>
    public static ReplicationLag Of(Shard shard)
    {
        var (under, entries, bytes) = (0, new Dictionary<int, long>(), new Dictionary<int, long>());
        var missing = new List<PartitionTrouble>();
        foreach (var leader in shard.Replicas.Where(static replica => replica.Leads))
        {
            var away = 0;
            foreach (var lag in FollowerLag.Of(leader))
            {
                var broker = lag.Follower.Value;
                entries[broker] = Math.Max(entries.GetValueOrDefault(broker), lag.Entries);
                bytes[broker] = Math.Max(bytes.GetValueOrDefault(broker), lag.Bytes);
                away += lag.IsMissing ? 1 : 0;
            }

            under += away > 0 ? 1 : 0;
            if (away > 0 && missing.Count < BrokerMetrics.ShownMax && leader.Machine is IPartitionMachine { Address: { } partition })
            {
                missing.Add(new PartitionTrouble(partition.Topic, partition.Partition, away));
            }
        }

        return new ReplicationLag(under, entries) { BytesByBroker = bytes, MissingReplicas = missing };
    }

    public static ReplicationLag operator +(ReplicationLag left, ReplicationLag right)
    {
        return new ReplicationLag(
            left.UnderReplicated + right.UnderReplicated, Most(left.EntriesByBroker, right.EntriesByBroker))
        {
            BytesByBroker = Most(left.BytesByBroker, right.BytesByBroker),
            MissingReplicas = [.. left.MissingReplicas.Concat(right.MissingReplicas).Take(BrokerMetrics.ShownMax)],
        };
    }

    private static Dictionary<int, long> Most(IReadOnlyDictionary<int, long> left, IReadOnlyDictionary<int, long> right)
    {
        var most = new Dictionary<int, long>(left);
        foreach (var (broker, lag) in right)
        {
            most[broker] = Math.Max(most.GetValueOrDefault(broker), lag);
        }

        return most;
    }
}
