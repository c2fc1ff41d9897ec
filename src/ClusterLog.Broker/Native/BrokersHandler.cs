using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Native;

/// <summary>Lists, drains and removes brokers. Any broker takes these: the metadata service finds the controller.</summary>
internal sealed class BrokersHandler(ClientServices services)
{
    public async Task AlterAsync(ClientRequest request, AlterBrokerRequest body)
    {
        await services.MetadataService.SetBrokerStateAsync(
            body.BrokerId, (BrokerState)body.State, Timeout(body.TimeoutMs), request.Connection.Closed);
        request.Succeed(new AlterBrokerResponse());
    }

    public async Task RemoveAsync(ClientRequest request, RemoveBrokerRequest body)
    {
        await services.MetadataService.RemoveBrokerAsync(
            body.BrokerId, Timeout(body.TimeoutMs), request.Connection.Closed);
        request.Succeed(new RemoveBrokerResponse());
    }

    public void List(ClientRequest request)
    {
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

        request.Succeed(new ListBrokersResponse(
            snapshot.ClusterId,
            services.Metadata.Leader.Value,
            (long)snapshot.Version.Value,
            [.. snapshot.Brokers.Values.Select(broker => Describe(
                snapshot,
                broker,
                replicas.GetValueOrDefault(broker.BrokerId),
                leaders.GetValueOrDefault(broker.BrokerId)))],
            snapshot.FeatureLevel));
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

    private TimeSpan Timeout(int milliseconds) => milliseconds <= 0
        ? services.Options.Topics.CreateTimeout
        : TimeSpan.FromMilliseconds(milliseconds);
}
