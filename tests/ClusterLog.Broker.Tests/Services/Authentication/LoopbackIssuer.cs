using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace ClusterLog.Broker.Tests.Services.Authentication;

/// <summary>An OIDC issuer with a discovery document and a key set.</summary>
internal sealed class LoopbackIssuer : IAsyncDisposable
{
    public const string Audience = "clusterlog";

    private readonly WebApplication _app;
    private int _fetches;

    public LoopbackIssuer(X509Certificate2? certificate = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen =>
        {
            if (certificate is not null)
            {
                listen.UseHttps(certificate);
            }
        }));
        _app = builder.Build();
        _app.Run(context => context.Request.Path == "/token" ? TokenEndpoint(context) : AnswerAsync(context));
    }

    public string Url => _app.Urls.Single();

    public ECDsaSecurityKey Key { get; set; } = NewKey();

    /// <summary>More entries of the key set, as JSON.</summary>
    public string[] OtherKeys { get; set; } = [];

    /// <summary>The issuer that the discovery document names, if not <see cref="Url"/>.</summary>
    public string? Name { get; set; }

    public string? RequiredAuthorization { get; set; }

    /// <summary>Answers requests for <c>/token</c>.</summary>
    public RequestDelegate TokenEndpoint { get; set; } = static _ => Task.CompletedTask;

    public bool IsDown { get; set; }

    /// <summary>Answers wait for this task.</summary>
    public Task Delay { get; set; } = Task.CompletedTask;

    /// <summary>The requests for the discovery document so far.</summary>
    public int Fetches => Volatile.Read(ref _fetches);

    public static string JsonOf(ECDsaSecurityKey key, string moreFields = "")
    {
        var jwk = JsonWebKeyConverter.ConvertFromECDsaSecurityKey(key);
        return $$"""{"kty":"EC","crv":"P-256","kid":"{{jwk.Kid}}","x":"{{jwk.X}}","y":"{{jwk.Y}}"{{moreFields}}}""";
    }

    public static ECDsaSecurityKey NewKey(string? id = null) => new(ECDsa.Create(ECCurve.NamedCurves.nistP256)) { KeyId = id ?? $"{Guid.NewGuid()}" };

    public Task StartAsync() => _app.StartAsync();

    public string Issue(string subject, double seconds = 600, Action<SecurityTokenDescriptor>? change = null)
    {
        var token = new SecurityTokenDescriptor
        {
            Issuer = Url,
            Audience = Audience,
            Claims = new Dictionary<string, object> { ["sub"] = subject },
            Expires = TimeProvider.System.GetUtcNow().AddSeconds(seconds).UtcDateTime,
            SigningCredentials = new(Key, "ES256"),
        };
        change?.Invoke(token);
        return new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(token);
    }

    public string Issue(string subject, ECDsaSecurityKey key) =>
        Issue(subject, change: token => token.SigningCredentials = new(key, "ES256"));

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task AnswerAsync(HttpContext context)
    {
        var isKeySet = context.Request.Path == "/keys";
        Interlocked.Add(ref _fetches, isKeySet ? 0 : 1);
        await Delay.WaitAsync(context.RequestAborted);
        var isAllowed = $"{context.Request.Headers.Authorization}" == $"{RequiredAuthorization}";
        context.Response.StatusCode = isAllowed ? 200 : 403;
        var document = isKeySet
            ? $$"""{"keys":[{{string.Join(',', OtherKeys.Append(JsonOf(Key)))}}]}"""
            : $$"""{"issuer":"{{Name ?? Url}}","jwks_uri":"{{Url}}/keys"}""";
        await context.Response.WriteAsync(IsDown ? "down" : document);
    }
}
