using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace ClusterLog.Broker.Tests.Services.Authentication;

/// <summary>An OIDC issuer with a discovery document and one signing key.</summary>
internal sealed class LoopbackIssuer : IAsyncDisposable
{
    public const string Audience = "clusterlog";

    private readonly WebApplication _app;

    public LoopbackIssuer()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(context => context.Response.WriteAsync(IsDown ? "down" : Document(context.Request.Path)));
    }

    public string Url => _app.Urls.Single();

    public ECDsaSecurityKey Key { get; set; } = NewKey();

    public bool IsDown { get; set; }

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

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private string Document(string path) => path == "/keys" && JsonWebKeyConverter.ConvertFromECDsaSecurityKey(Key) is var key
        ? $$"""{"keys":[{"kty":"EC","crv":"P-256","kid":"{{key.Kid}}","x":"{{key.X}}","y":"{{key.Y}}"}]}"""
        : $$"""{"issuer":"{{Url}}","jwks_uri":"{{Url}}/keys"}""";
}
