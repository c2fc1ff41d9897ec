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

    public static IEnumerable<OptionRule> Rules() =>
    [
        OptionRule.Number("Authentication.FailuresPerMinuteMax", o => o.Authentication.FailuresPerMinuteMax, 1, 100_000),
        new("Authentication.Oidc.Issuer", o => $"\"{o.Authentication.Oidc.Issuer}\"", _ => "nothing, an https URL, or an http URL on loopback",
            o => o.Authentication.Oidc.Issuer.Length == 0 || (Uri.TryCreate(o.Authentication.Oidc.Issuer, UriKind.Absolute, out var url)
                && url is { Scheme: "https" } or { Scheme: "http", IsLoopback: true })),
        new("Authentication.Oidc.Audience", _ => "nothing", _ => "a non-empty string; required with an issuer",
            o => o.Authentication.Oidc.Issuer.Length == 0 || !string.IsNullOrWhiteSpace(o.Authentication.Oidc.Audience)),
        new("Authentication.Oidc.UserClaim", _ => "nothing", _ => "a claim name", o => o.Authentication.Oidc.UserClaim.Length > 0),
        OptionRule.Time("Authentication.Oidc.KeyAgeMax", o => o.Authentication.Oidc.KeyAgeMax,
            TimeSpan.FromMinutes(10), TimeSpan.FromDays(365)),
    ];
}
