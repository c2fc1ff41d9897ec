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

    public static IEnumerable<OptionRule> Rules() =>
    [
        new("Authentication.Oidc.Issuer", o => $"\"{o.Authentication.Oidc.Issuer}\"", _ => "nothing, an https URL, or an http URL on loopback",
            o => o.Authentication.Oidc.Issuer.Length == 0 || (Uri.TryCreate(o.Authentication.Oidc.Issuer, UriKind.Absolute, out var url)
                && url is { Scheme: "https" } or { Scheme: "http", IsLoopback: true })),
        new("Authentication.Oidc.Audience", _ => "nothing", _ => "a non-empty string; required with an issuer",
            o => o.Authentication.Oidc.Issuer.Length == 0 || !string.IsNullOrWhiteSpace(o.Authentication.Oidc.Audience)),
        new("Authentication.Oidc.UserClaim", _ => "nothing", _ => "a claim name", o => o.Authentication.Oidc.UserClaim.Length > 0),
    ];
}
