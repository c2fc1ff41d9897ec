namespace ClusterLog.Broker.Foundation.Options;

/// <summary>The Google Pub/Sub gateway. Per broker.</summary>
internal sealed class PubSubSettings : GatewayListenerOptions
{
    /// <summary>The project whose topics and subscriptions are stored under their plain names.</summary>
    public string DefaultProject { get; set; } = "default";
}
