namespace ClusterLog.Broker.Foundation.Options;

/// <summary>Which bearer tokens this broker accepts.</summary>
internal sealed class OidcOptions
{
    [Setting("OIDC issuer of bearer tokens. Empty disables tokens.", Text = TextRewrite.Trimmed)]
    public string Issuer { get; set; } = string.Empty;

    [Setting("Audience that tokens must name.")]
    public string Audience { get; set; } = string.Empty;

    [Setting("Token claim that holds the user name. Dots separate the names of nested claims.")]
    public string UserClaim { get; set; } = "sub";

    [Setting("Prefix of token users' names, which separates them from local users.")]
    public string UserPrefix { get; set; } = "oidc/";

    [Setting("PEM root certificates for the issuer's HTTPS. Empty uses the system's.", Text = TextRewrite.File)]
    public string CaFile { get; set; } = string.Empty;

    [Setting("Holds a bearer token for downloading the issuer's keys, as a Kubernetes API server requires.",
        Text = TextRewrite.File)]
    public string TokenFile { get; set; } = string.Empty;

    /// <summary>Token logins then end, and new ones get a transient error.</summary>
    [Setting("How long the last downloaded signing keys are used while the issuer is unreachable.",
        Min = "10 min", Max = "8760 h")]
    public TimeSpan KeyAgeMax { get; set; } = TimeSpan.FromHours(24);
}
