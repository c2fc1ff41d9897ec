using ClusterLog.Client;

namespace ClusterLog.Web;

/// <summary>The settings of one broker's HTTP API and console. A singleton service.</summary>
internal sealed record WebOptions
{
    public required int BrokerId { get; init; }

    /// <summary>Appended to cookie names, because browsers share cookies between all ports of a host.</summary>
    public required string CookieSuffix { get; init; }

    public required bool HasConsole { get; init; }

    /// <summary>False if authentication is off. Credentials are then ignored.</summary>
    public required bool AcceptsLogin { get; init; }

    public required bool RequiresLogin { get; init; }

    public required bool AcceptsTokens { get; init; }

    /// <summary>How clients connect to the brokers. It has no certificate, which would be an identity of its own.</summary>
    public required TlsOptions Tls { get; init; }

    /// <summary>Names that the Host header may have, besides IP addresses.</summary>
    public required IReadOnlyList<string> AllowedHosts { get; init; }

    /// <summary>Maximum connections that the API and console use. Further requests get 429.</summary>
    public required int ConnectionsMax { get; init; }

    /// <summary>Maximum pooled clients. When all are in use, further callers get 429.</summary>
    public required int ClientsMax { get; init; }

    /// <summary>Maximum size of a request body. Larger ones get 413.</summary>
    public required int BodyBytesMax { get; init; }

    /// <summary>How long a login lasts.</summary>
    public required TimeSpan SessionLifetime { get; init; }

    /// <summary>How long an operation is retried while brokers are unavailable.</summary>
    public required TimeSpan RequestTimeout { get; init; }
}
