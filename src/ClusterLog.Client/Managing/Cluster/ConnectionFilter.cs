using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Selects connections. They must match every property that is set.</summary>
public sealed class ConnectionFilter
{
    /// <summary>The protocol that they speak.</summary>
    public ConnectionProtocol? Protocol { get; init; }

    /// <summary>Their user's name.</summary>
    public string? User { get; init; }

    /// <summary>The broker that holds them.</summary>
    public BrokerId? Broker { get; init; }

    /// <summary>A topic that they produce to, consume from, or receive from through a subscription.</summary>
    public string? Topic { get; init; }

    /// <summary>A subscription or queue that they receive from.</summary>
    public string? Subscription { get; init; }
}
