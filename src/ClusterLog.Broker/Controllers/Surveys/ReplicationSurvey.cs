using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Machines;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>Measures replication lag on a shard's thread.</summary>
internal static class ReplicationSurvey
{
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
}
