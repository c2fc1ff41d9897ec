namespace ClusterLog.Broker.Foundation.Options;

/// <summary>Which bearer tokens this broker accepts.</summary>
internal sealed class OidcOptions
{
    /// <summary>The issuer's URL: HTTPS, or HTTP on loopback. Empty disables tokens.</summary>
    public string Issuer { get; set; } = string.Empty;

    /// <summary>The required <c>aud</c> claim.</summary>
    public string Audience { get; set; } = string.Empty;

    /// <summary>The claim that holds the user name.</summary>
    public string UserClaim { get; set; } = "sub";

    /// <summary>Prepended to that claim, which keeps the issuer's names apart from local ones.</summary>
    public string UserPrefix { get; set; } = "oidc/";
}
