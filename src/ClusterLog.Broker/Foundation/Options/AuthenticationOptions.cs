namespace ClusterLog.Broker.Foundation.Options;

/// <summary>How this broker identifies clients.</summary>
internal sealed class AuthenticationOptions
{
    public AuthenticationMode Mode { get; set; }

    /// <summary>The file with the first admin's password.</summary>
    public string? AdminPasswordFile { get; set; }

    /// <summary>
    /// Failed logins per minute for one user from one address; 1 to 100,000. Further attempts fail with TooManyRequests.
    /// </summary>
    public int FailuresPerMinuteMax { get; set; } = 20;

    public OidcOptions Oidc { get; } = new();
}
