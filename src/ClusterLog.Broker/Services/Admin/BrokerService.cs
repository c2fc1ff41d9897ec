using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Lists, drains and removes brokers. Any broker takes these: the metadata service finds the controller.</summary>
internal sealed class BrokerService(ClientServices services)
{
    public CoreOptions ReadOptions(ServiceRequest request)
    {
        request.Access.Cluster(AclOperation.DescribeConfigs);
        return services.Options;
    }

    public async Task AlterAsync(ServiceRequest request, int brokerId, BrokerState state, int timeoutMs)
    {
        request.Access.Cluster(AclOperation.Alter);
        request.AuditChange($"broker:{brokerId}", state switch
        {
            BrokerState.Draining => "drain the broker",
            BrokerState.Active => "stop draining the broker",
            _ => $"set the unknown state {(int)state}",
        });
        await services.MetadataService.SetBrokerStateAsync(
            brokerId, state, services.AdminTimeout(timeoutMs), request.Caller.Closed);
    }

    public async Task RemoveAsync(ServiceRequest request, int brokerId, int timeoutMs)
    {
        request.Access.Cluster(AclOperation.Alter);
        request.AuditChange($"broker:{brokerId}", "remove the broker from the cluster");
        await services.MetadataService.RemoveBrokerAsync(
            brokerId, services.AdminTimeout(timeoutMs), request.Caller.Closed);
    }

    public BrokerListing List(ServiceRequest request)
    {
        request.Access.Cluster(AclOperation.Describe);
        var snapshot = services.Metadata.Snapshot;
        var replicas = new Dictionary<int, int>();
        var leaders = new Dictionary<int, int>();
        foreach (var partition in snapshot.ByGroup.Values)
        {
            foreach (var replica in partition.Replicas)
            {
                replicas[replica.Value] = replicas.GetValueOrDefault(replica.Value) + 1;
            }

            var leader = services.Leaders.LeaderOf(partition.Group).Leader.Value;
            leaders[leader] = leaders.GetValueOrDefault(leader) + 1;
        }

        return new BrokerListing(
            snapshot.ClusterId,
            services.Metadata.Leader.Value,
            (long)snapshot.Version.Value,
            [.. snapshot.Brokers.Values.Select(broker => Describe(
                snapshot,
                request.Caller.Advertise(broker),
                replicas.GetValueOrDefault(broker.BrokerId),
                leaders.GetValueOrDefault(broker.BrokerId)))],
            snapshot.FeatureLevel);
    }

    private ListedBroker Describe(MetadataSnapshot snapshot, BrokerInfo broker, int replicas, int leaders) => new(
        broker.BrokerId,
        broker.ClientHost,
        broker.ClientPort,
        broker.PeerAddress,
        broker.Rack,
        (int)broker.State,
        broker.Program,
        replicas,
        leaders,
        snapshot.ClusterId == 0 || snapshot.MetadataVoters.Contains(broker.BrokerId),
        broker.BrokerId == services.Options.BrokerId || services.Peers.IsConnected(new ReplicaId(broker.BrokerId)),
        broker.Levels.Lowest,
        broker.Levels.Highest);
}

internal sealed record BrokerListing(long ClusterId, int ControllerId, long Version, IReadOnlyList<ListedBroker> Brokers, int FeatureLevel);
