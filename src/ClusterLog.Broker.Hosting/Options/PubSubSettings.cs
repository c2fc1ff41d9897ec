using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>The Google Pub/Sub gateway. Per broker.</summary>
internal sealed class PubSubSettings : GatewayListenerOptions
{
    [Setting("The Google Pub/Sub project whose names are stored without a prefix. Set it on every broker.",
        Flag = "--pubsub-project")]
    public string DefaultProject { get; set; } = "default";
}
