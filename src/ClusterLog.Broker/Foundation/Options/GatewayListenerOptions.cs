namespace ClusterLog.Broker.Foundation.Options;

/// <summary>The listener of a gateway. It follows the client port's TLS mode.</summary>
internal class GatewayListenerOptions : ListenerOptions
{
    /// <summary>Maximum open connections. Further ones are closed at once.</summary>
    public int ConnectionsMax { get; set; } = 4096;
}
