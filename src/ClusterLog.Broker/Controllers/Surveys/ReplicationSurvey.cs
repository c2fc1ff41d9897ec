using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>Finds a shard's replication lag and its replicas that are not in sync, in one pass on its thread.</summary>
internal sealed class ReplicationSurvey
{
    private readonly Dictionary<int, long> _entries = [];
    private readonly Dictionary<int, long> _bytes = [];
    private readonly List<PartitionTrouble> _missing = [];
    private int _underReplicated;

    public ReplicationSurvey(Shard shard)
    {
        foreach (var replica in shard.Replicas)
        {
            if (replica is { IsStopped: true, HasLeft: false })
            {
                OutOfSync.Add(new(replica.Group, replica.Identity.Value, ReplicaHealth.Offline));
            }
            else if (replica.Leads)
            {
                AddFollowers(replica);
            }
            else if (!replica.IsStopped && FullMinority.Contains(replica, replica.Identity))
            {
                // After a restart, this broker could otherwise be ready before the leader hears of its full disk.
                OutOfSync.Add(new(replica.Group, replica.Identity.Value, ReplicaHealth.Behind));
            }
        }
    }

    /// <summary>The shard's stopped or full replicas, and the missing followers of the groups that it leads.</summary>
    public List<SyncEntry> OutOfSync { get; } = [];

    /// <summary>How far the followers of the groups that the shard leads are behind.</summary>
    public ReplicationLag Lag => new(_underReplicated, _entries) { BytesByBroker = _bytes, MissingReplicas = _missing };

    private void AddFollowers(Replica leader)
    {
        var away = 0;
        foreach (var lag in FollowerLag.Of(leader))
        {
            var broker = lag.Follower.Value;
            _entries[broker] = Math.Max(_entries.GetValueOrDefault(broker), lag.Entries);
            _bytes[broker] = Math.Max(_bytes.GetValueOrDefault(broker), lag.Bytes);
            if (lag.IsMissing)
            {
                away++;
                var entry = new SyncEntry(leader.Group, broker, ReplicaHealth.Behind);

                // The figures are for the follower's own status, so they would be wasted on one that is away.
                if (leader.Services.Peers.IsConnected(lag.Follower))
                {
                    entry = entry with { EntriesBehind = lag.Entries, BytesBehind = lag.Bytes };
                }

                OutOfSync.Add(entry);
            }
        }

        _underReplicated += away > 0 ? 1 : 0;
        if (away > 0 && _missing.Count < BrokerMetrics.ShownMax
            && leader.Machine is IPartitionMachine { Address: { } partition })
        {
            _missing.Add(new PartitionTrouble(partition.Topic, partition.Partition, away));
        }
    }
}
