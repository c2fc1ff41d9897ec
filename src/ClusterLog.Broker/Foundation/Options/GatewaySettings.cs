namespace ClusterLog.Broker.Foundation.Options;

/// <summary>What the gateways and push subscriptions share. Per broker.</summary>
internal sealed class GatewaySettings
{
    /// <summary>Maximum pairs of user and address that are served at once. Further ones get TooManyRequests.</summary>
    public int ClientsMax { get; set; } = 1024;

    /// <summary>How long an operation is retried while brokers are unavailable.</summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(30);
}
