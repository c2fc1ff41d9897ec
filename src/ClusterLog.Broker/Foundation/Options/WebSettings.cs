namespace ClusterLog.Broker.Foundation.Options;

/// <summary>The HTTP API and web console, which the hosting process adds to the HTTP port. Per broker.</summary>
internal sealed class WebSettings
{
    public WebMode Mode { get; set; }

    /// <summary>Comma-separated host names, besides IP addresses, localhost and the advertised host. Others get 403.</summary>
    public string AllowedHosts { get; set; } = string.Empty;

    /// <summary>Comma-separated addresses and networks whose X-Forwarded-For counts, on all HTTP listeners.</summary>
    public string TrustedProxies { get; set; } = string.Empty;

    /// <summary>Maximum callers served at once, each with its own client. Further ones get 429.</summary>
    public int ClientsMax { get; set; } = 64;

    /// <summary>Maximum size of a request body. Larger ones get 413.</summary>
    public int BodyBytesMax { get; set; } = 4 << 20;

    public TimeSpan SessionLifetime { get; set; } = TimeSpan.FromHours(12);

    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(15);
}
