namespace ClusterLog.Gateways;

/// <summary>How a gateway logs its callers in and reaches the cluster for them.</summary>
internal record GatewayOptions
{
    public required int BrokerId { get; init; }

    /// <summary>The section of its settings, for error messages.</summary>
    public required string Section { get; init; }

    /// <summary>False if authentication is off. Credentials are then ignored.</summary>
    public required bool AcceptsLogin { get; init; }

    public required bool RequiresLogin { get; init; }

    public required bool AcceptsTokens { get; init; }

    /// <summary>Maximum pooled clients. When all are in use, further callers get TooManyRequests.</summary>
    public required int ClientsMax { get; init; }

    /// <summary>The Google Pub/Sub project whose names are stored without a prefix.</summary>
    public string PubSubProject { get; init; } = "default";

    /// <summary>How long a login lasts.</summary>
    public required TimeSpan SessionLifetime { get; init; }

    /// <summary>How long an operation is retried while brokers are unavailable.</summary>
    public required TimeSpan RequestTimeout { get; init; }

    /// <summary>The name of each caller's shared producer, and how long it waits to fill a batch.</summary>
    public required (string Name, TimeSpan Linger) Producer { get; init; }
}
