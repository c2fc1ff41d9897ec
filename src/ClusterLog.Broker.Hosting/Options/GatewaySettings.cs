using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>What the gateways and push subscriptions share. Per broker.</summary>
internal sealed class GatewaySettings
{
    [Setting("Maximum pairs of user and address that the gateways and push serve at once.", Min = "1", Max = "4,096")]
    public int ClientsMax { get; set; } = 1024;

    [Setting("How long the gateways retry while brokers are unavailable.", Min = "1 s", Max = "5 min")]
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(30);
}
