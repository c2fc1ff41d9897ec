using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A broker of the cluster, as reported by the broker that handled the request.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Address">The address for client connections, as host:port.</param>
/// <param name="PeerAddress">The address for connections from other brokers.</param>
/// <param name="Rack">The broker's failure domain, such as a rack or zone; empty if not configured.</param>
/// <param name="IsDraining">
/// Whether the broker is draining: it gets no new replicas, and its replicas move to other brokers.
/// </param>
/// <param name="Version">The version of its software.</param>
/// <param name="Replicas">The number of partition replicas that it hosts or is assigned.</param>
/// <param name="Leaders">The number of those replicas that are leaders.</param>
/// <param name="Votes">Whether it is assigned to be a voter in the metadata group.</param>
/// <param name="IsController">Whether it is the controller, the leader of the metadata group.</param>
/// <param name="IsConnected">Whether it is the responding broker or is connected to that broker.</param>
public sealed record BrokerDescription(
    BrokerId Id,
    string Address,
    string PeerAddress,
    string Rack,
    bool IsDraining,
    string Version,
    int Replicas,
    int Leaders,
    bool Votes,
    bool IsController,
    bool IsConnected)
{
    /// <summary>The lowest feature level that the broker supports.</summary>
    public int LowestFeatureLevel { get; init; } = 1;

    /// <summary>The highest feature level that the broker supports.</summary>
    public int HighestFeatureLevel { get; init; } = 1;

    /// <summary>
    /// The cluster's feature level, as known to the responding broker. It increases when all brokers support a higher
    /// level, and never decreases.
    /// </summary>
    public int ClusterFeatureLevel { get; init; } = 1;
}
