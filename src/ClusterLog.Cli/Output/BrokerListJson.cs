using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

/// <summary>Brokers, as `broker list` and `broker drain` write them.</summary>
internal sealed record BrokerListJson(int FeatureLevel, IReadOnlyList<ListedBrokerJson> Brokers)
{
    /// <summary>Takes over what the client told.</summary>
    public static BrokerListJson From(IReadOnlyList<BrokerDescription> brokers) => new(
        brokers.Count > 0 ? brokers[0].ClusterFeatureLevel : 1,
    [
        .. brokers.Select(broker => new ListedBrokerJson(
            broker.Id.Value,
            broker.Address,
            broker.PeerAddress,
            broker.Rack,
            broker.IsDraining,
            broker.Version,
            broker.Replicas,
            broker.Leaders,
            broker.Votes,
            broker.IsController,
            broker.IsConnected,
            broker.LowestFeatureLevel,
            broker.HighestFeatureLevel)),
    ]);
}

/// <summary>A broker in a list.</summary>
internal sealed record ListedBrokerJson(
    int Id,
    string Address,
    string PeerAddress,
    string Rack,
    bool IsDraining,
    string Version,
    int Replicas,
    int Leaders,
    bool Votes,
    bool IsController,
    bool IsConnected,
    int LowestFeatureLevel,
    int HighestFeatureLevel);

/// <summary>What `broker add` writes: what a new broker needs, beside the token.</summary>
internal sealed record BrokerAddJson(int FreeId, string ClusterName, IReadOnlyList<string> Join);

/// <summary>What `broker remove` writes.</summary>
internal sealed record BrokerRemovedJson(int? Removed);
