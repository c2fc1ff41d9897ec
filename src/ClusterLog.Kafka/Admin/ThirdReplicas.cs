using System.Collections.Immutable;
using ClusterLog.Broker.Services;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Kafka.Admin;

/// <summary>A topic that asked for two replicas has three, so lists of two brokers for it need a third.</summary>
internal static class ThirdReplicas
{
    /// <summary>Appends a healthy broker with few replicas to each pair, from another rack if possible.</summary>
    public static ImmutableArray<ImmutableArray<int>> Add(
        ImmutableArray<ImmutableArray<int>> placement, string topic, ClientServices services)
    {
        var snapshot = services.Metadata.Snapshot;
        if (snapshot.Topics.GetValueOrDefault(topic)?.ReplicaCount != 3)
        {
            return placement;
        }

        var active = snapshot.Brokers.Values.Where(static one => one.State == BrokerState.Active).ToList();
        var loads = snapshot.ByGroup.Values.SelectMany(static partition => partition.Replicas)
            .CountBy(static replica => replica.Value)
            .ToDictionary();
        return [.. placement.Select(brokers => brokers is [var one, var two] && one != two ? Add(brokers) : brokers)];

        ImmutableArray<int> Add(ImmutableArray<int> pair)
        {
            var third = active.Where(broker => !pair.Contains(broker.BrokerId)).MinBy(broker => (
                services.Health!.Sync.Table.FitnessOf(broker.BrokerId),
                pair.Count(id => snapshot.Brokers.GetValueOrDefault(id)?.Rack == broker.Rack),
                loads.GetValueOrDefault(broker.BrokerId)));
            if (third is null)
            {
                return pair;
            }

            loads[third.BrokerId] = loads.GetValueOrDefault(third.BrokerId) + 1;
            return pair.Add(third.BrokerId);
        }
    }
}
