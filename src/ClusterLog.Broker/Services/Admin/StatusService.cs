using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Tells what this broker knows of the cluster, and everything about its own replicas.</summary>
internal sealed class StatusService(ClientServices services)
{
    /// <summary>With <paramref name="topics"/>, lists only their replicas and up to <paramref name="unhealthyMax"/> unhealthy ones per shard.</summary>
    public async Task<BrokerStatus> DescribeAsync(ServiceRequest request, IReadOnlyList<string>? topics = null, int unhealthyMax = 0)
    {
        request.Access.Cluster(AclOperation.Describe);
        var selected = topics?.ToHashSet(StringComparer.Ordinal);
        var replicas = await services.Shards.AskAllAsync(shard => Select(shard, selected, unhealthyMax).Select(Describe).ToArray());
        var snapshot = services.Metadata.Snapshot;
        var health = services.Health?.Describe();
        if (health is not null && topics is null)
        {
            // Clients that ask for everything may be too old to skip a field that they do not know.
            health = health with { Problems = [] };
        }

        return new BrokerStatus(
            services.Metadata.Leader.Value,
            [.. snapshot.Brokers.Values.Select(request.Caller.Advertise).Select(Describe)],
            [.. replicas.SelectMany(list => list).OrderBy(replica => replica.GroupId)],
            health is null ? null : health with { HasNoBackupSchedule = services.Options.Backup.Location.Length == 0 },
            [.. ReplicaGrowth.FindLacking(snapshot, services.Options.Topics.ReplicasDefault).Select(static one => one.Topic.Name)]);
    }

    private static IEnumerable<Replica> Select(Shard shard, HashSet<string>? topics, int unhealthyMax)
    {
        var all = shard.Replicas.Where(static replica => !replica.HasLeft);
        var unhealthy = all.Where(static replica => replica.IsStopped || replica.Leader.IsNone || SummaryReader.IsUnderReplicated(replica)).Take(unhealthyMax);
        return topics is null ? all
            : topics.Count == 0 ? unhealthy
            : all.Where(replica => replica.Machine is IPartitionMachine { Address: { } address } && topics.Contains(address.Topic)).Union(unhealthy);
    }

    private StatusBroker Describe(BrokerInfo broker) => new(
        broker.BrokerId,
        broker.ClientHost,
        broker.ClientPort,
        broker.PeerAddress,
        broker.HttpAddress,
        broker.BrokerId == services.Options.BrokerId || services.Peers.IsConnected(new ReplicaId(broker.BrokerId)))
    {
        Rack = broker.Rack,
        IsDraining = broker.State == BrokerState.Draining,
    };

    private static StatusReplica Describe(Replica replica)
    {
        var address = (replica.Machine as IPartitionMachine)?.Address;
        var partition = replica.Machine as Partition;
        return new StatusReplica(
            replica.Group.Value,
            address?.Topic ?? "",
            address?.Partition ?? 0,
            replica.IsStopped ? ReplicaRole.Failed : (ReplicaRole)(byte)replica.Role,
            replica.Term.Value,
            replica.Leader.Value,
            replica.Commit.Value,
            replica.Applied.Value,
            replica.Log.LastIndex.Value,
            partition?.FirstOffset ?? 0,
            partition?.HighWatermark ?? 0,
            partition?.Checksum ?? 0,
            partition?.SizeBytes ?? 0)
        {
            LeaderMs = replica.LeaderKnownForMilliseconds,
            Followers = replica.Leads ? [.. FollowerLag.Of(replica).Select(Describe)] : [],
            IsDisputed = address?.Dispute is not null,
        };
    }

    private static StatusFollower Describe(FollowerLag lag) =>
        new(lag.Follower.Value, lag.IsVoter, lag.IsFed, lag.Entries, lag.Bytes) { IsRefilling = lag.IsRefilling };
}

internal sealed record BrokerStatus(
    int ControllerId,
    IReadOnlyList<StatusBroker> Brokers,
    IReadOnlyList<StatusReplica> Replicas,
    StatusHealth? Health,
    IReadOnlyList<string> TopicsLackingReplicas);
