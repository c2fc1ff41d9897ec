namespace ClusterLog.Broker.Foundation.Options;

/// <summary>How this broker identifies clients.</summary>
internal sealed class AuthenticationOptions
{
    [Setting("Whether clients log in. Optional also accepts clients without credentials.")]
    public AuthenticationMode Mode { get; set; }

    [Setting("Holds the password of the first user, admin.", Text = TextRewrite.File)]
    public string? AdminPasswordFile { get; set; }

    [Setting("Maximum wrong passwords per user and address. Further logins fail with TooManyRequests.",
        Min = "1", Max = "100,000")]
    public int FailuresPerMinuteMax { get; set; } = 20;

    public OidcOptions Oidc { get; } = new();
}
