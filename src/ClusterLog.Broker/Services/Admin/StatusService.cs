using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Tells what this broker knows of the cluster, and everything about its own replicas.</summary>
internal sealed class StatusService(ClientServices services)
{
    public async Task<BrokerStatus> DescribeAsync(ServiceRequest request)
    {
        request.Access.Cluster(AclOperation.Describe);
        var replicas = await services.Shards.AskAllAsync(static shard =>
            (IReadOnlyList<StatusReplica>)[.. shard.Replicas.Where(static replica => !replica.HasLeft).Select(Describe)]);
        var snapshot = services.Metadata.Snapshot;
        return new BrokerStatus(
            services.Metadata.Leader.Value,
            [.. snapshot.Brokers.Values.Select(Describe)],
            [.. replicas.SelectMany(list => list).OrderBy(replica => replica.GroupId)],
            services.Health?.Describe(),
            [.. ReplicaGrowth.FindLacking(snapshot, services.Options.Topics.ReplicasDefault).Select(static one => one.Topic.Name)]);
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
            Followers = replica.Leads
                ? [.. FollowerLag.Of(replica).Select(static lag => new StatusFollower(
                    lag.Follower.Value, lag.IsVoter, lag.IsFed, lag.Entries, lag.Bytes))]
                : [],
        };
    }
}

internal sealed record BrokerStatus(
    int ControllerId,
    IReadOnlyList<StatusBroker> Brokers,
    IReadOnlyList<StatusReplica> Replicas,
    StatusHealth? Health,
    IReadOnlyList<string> TopicsLackingReplicas);
