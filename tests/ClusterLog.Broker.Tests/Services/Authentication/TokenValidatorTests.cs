using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services.Authentication;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Replication.Foundation;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.IdentityModel.Tokens;
using static ClusterLog.Broker.Tests.Services.Authentication.LoginCluster;

namespace ClusterLog.Broker.Tests.Services.Authentication;

public sealed class TokenValidatorTests : IAsyncLifetime
{
    private readonly LoopbackIssuer _issuer = new();
    private readonly ManualTimeProvider _time = new();
    private readonly OidcOptions _options = new() { Audience = LoopbackIssuer.Audience };
    private readonly TokenValidator _validator;

    public TokenValidatorTests() => _validator = new(_options, _time, NullLogger.Instance);

    public async ValueTask InitializeAsync()
    {
        await _issuer.StartAsync();
        _options.Issuer = _issuer.Url;
    }

    public async ValueTask DisposeAsync()
    {
        await _validator.DisposeAsync();
        await _issuer.DisposeAsync();
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task WithdrawnKey_WithoutLogins_IsDistrustedAfterTheRefreshInterval(bool reusesKeyId)
    {
        var old = _issuer.Issue("carol");
        var key = (await _validator.ValidateAsync(old, Cancel)).SigningKey;
        _issuer.Key = LoopbackIssuer.NewKey(reusesKeyId ? _issuer.Key.KeyId : null);
        Assert.True(_validator.Trusts(key));

        _time.Advance(IssuerKeyCache.RefreshInterval);

        await UntilAsync(() => !_validator.Trusts(key));
        await Assert.ThrowsAsync<AuthenticationException>(() => RetryAsync(old));
        Assert.Equal("oidc/carol", (await RetryAsync(_issuer.Issue("carol"))).User);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task IssuerDown_KnownKeysWorkUntilKeyAgeMax_ThenErrorsAreTransient()
    {
        var token = _issuer.Issue("carol", seconds: 3 * 86_400);
        var key = (await _validator.ValidateAsync(token, Cancel)).SigningKey;
        _issuer.IsDown = true;

        _time.Advance(TimeSpan.FromHours(24) - TimeSpan.FromSeconds(1));
        Assert.Equal(key, (await _validator.ValidateAsync(token, Cancel)).SigningKey);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(_validator.Trusts(key));
        await AssertTransientAsync(token);

        _issuer.IsDown = false;
        await UntilAsync(() => _validator.Trusts(key), advance: true);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task SlowIssuer_FailsOnlyNewKeysAndTransiently_AndItsLateAnswerIsUsed()
    {
        var (old, answer) = (_issuer.Issue("carol"), new TaskCompletionSource());
        await _validator.ValidateAsync(old, Cancel);
        (_issuer.Key, _issuer.Delay) = (LoopbackIssuer.NewKey(), answer.Task);
        var token = _issuer.Issue("dave");

        await AssertTransientAsync(token);
        await UntilAsync(() => _issuer.Fetches == 2);
        Assert.Equal("oidc/carol", (await _validator.ValidateAsync(old, Cancel)).User);

        var retry = _validator.ValidateAsync(token, Cancel);
        answer.SetResult();
        Assert.Equal("oidc/dave", (await retry).User);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task UnknownKeys_FromManyLogins_ShareOneDownloadPerSecond()
    {
        await _validator.ValidateAsync(_issuer.Issue("carol"), Cancel);
        var forged = _issuer.Issue("carol", LoopbackIssuer.NewKey());
        _issuer.Key = LoopbackIssuer.NewKey();
        var rejected = Enumerable.Range(0, 20).Select(_ => _validator.ValidateAsync(forged, Cancel)).ToList();
        var accepted = _validator.ValidateAsync(_issuer.Issue("dave"), Cancel);

        _time.Advance(IssuerKeyCache.FetchIntervalMin);

        Assert.Equal("oidc/dave", (await accepted).User);
        await Task.WhenAll(rejected.Select(login => Assert.ThrowsAsync<AuthenticationException>(() => login)));
        Assert.Equal(2, _issuer.Fetches);
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData("https://tenant.auth0.com/", "https://tenant.auth0.com/", true)]
    [InlineData("https://accounts.google.com", "accounts.google.com", true)]
    [InlineData("https://login.example.com", "login.example.com", false)]
    [InlineData("https://login.example.com/{tenantid}/v2.0", "https://login.example.com/other/v2.0", false)]
    public async Task Issuer_OfTheToken_MustBeTheDiscoveredOne(string discovered, string claimed, bool isAccepted)
    {
        (_issuer.Name, _options.Issuer) = (discovered, _issuer.Url + "/");
        var token = _issuer.Issue("carol", change: token => token.Issuer = claimed);

        var error = await Record.ExceptionAsync(() => _validator.ValidateAsync(token, Cancel));

        Assert.Equal(isAccepted ? null : "the token is from another issuer", error?.Message);
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData("kubernetes.io.serviceaccount.name", "oidc/builder")]
    [InlineData("https://example.com/user", "oidc/ann")]
    public async Task UserClaim_NestedOrWithDots_IsFoundInATokenWithManyAudiences(string claim, string user)
    {
        _options.UserClaim = claim;
        var token = _issuer.Issue("carol", change: token =>
        {
            token.Audiences.Add("account");
            token.Claims["kubernetes.io"] = JsonElement.Parse("""{"serviceaccount":{"name":"builder"}}""");
            token.Claims["https://example.com/user"] = "ann";
            token.NotBefore = _time.GetUtcNow().AddSeconds(59).UtcDateTime;
        });

        Assert.Equal(user, (await _validator.ValidateAsync(token, Cancel)).User);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task KeySet_WithEncryptionUnknownAndMalformedKeys_YieldsOnlySigningKeys()
    {
        using var rsa = RSA.Create(2048);
        var modulus = Base64UrlEncoder.Encode(rsa.ExportParameters(false).Modulus);
        string[] marks = [""","use":"enc" """, ""","alg":"ECDH-ES" """, ""","key_ops":["deriveKey"]"""];
        var encrypting = LoopbackIssuer.NewKey();
        _issuer.OtherKeys =
        [
            .. marks.Select(mark => LoopbackIssuer.JsonOf(encrypting, mark)),
            """{"kty":"OKP","crv":"Ed25519","x":"AAAA"}""", """{"kty":"oct","k":"AAAA"}""", """{"kty":7}""", "null",
            """{"kty":"RSA","n":"!","e":"AQAB"}""", """{"kty":"EC","crv":"P-256","x":"AA","y":"AA"}""",
            $$"""{"kty":"RSA","n":"{{modulus}}","e":"AQAB"}""",
        ];
        var withoutKeyId = new SigningCredentials(new RsaSecurityKey(rsa), "PS256");

        var token = _issuer.Issue("carol", change: token => token.SigningCredentials = withoutKeyId);
        Assert.Equal("oidc/carol", (await _validator.ValidateAsync(token, Cancel)).User);
        await Assert.ThrowsAsync<AuthenticationException>(() => RetryAsync(_issuer.Issue("carol", encrypting)));
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Issuer_WithAPrivateCaAndABearerToken_NeedsBothFiles()
    {
        using var certificates = new TestCertificates();
        var (certificateFile, keyFile) = certificates.Ca.IssueBroker("issuer", ["127.0.0.1"]);
        using var certificate = X509Certificate2.CreateFromPemFile(certificateFile, keyFile);
        await using var issuer = new LoopbackIssuer(certificate) { RequiredAuthorization = "Bearer reader" };
        await issuer.StartAsync();
        await File.WriteAllTextAsync(certificates.PathOf("token"), "reader\n", Cancel);

        _options.Issuer = issuer.Url;
        await Assert.ThrowsAsync<HttpRequestException>(() => IssuerClient.FetchAsync(_options, Cancel));
        _options.CaFile = certificates.Ca.CaFile;
        await Assert.ThrowsAsync<InvalidDataException>(() => IssuerClient.FetchAsync(_options, Cancel));
        _options.TokenFile = certificates.PathOf("token");
        Assert.Equal("oidc/carol", (await _validator.ValidateAsync(issuer.Issue("carol"), Cancel)).User);
    }

    private async Task AssertTransientAsync(string token)
    {
        var login = _validator.ValidateAsync(token, Cancel);
        _time.Advance(TokenValidator.KeyWaitMax);
        Assert.True((await Assert.ThrowsAsync<BrokerException>(() => login)).IsTransient);
    }

    /// <summary>Repeats a login after transient errors, as clients do.</summary>
    private async Task<VerifiedToken> RetryAsync(string token)
    {
        while (true)
        {
            var login = _validator.ValidateAsync(token, Cancel);
            await UntilAsync(() => login.IsCompleted, advance: true);
            if (login.Exception?.InnerException is not BrokerException)
            {
                return await login;
            }
        }
    }

    private async Task UntilAsync(Func<bool> condition, bool advance = false)
    {
        while (!condition())
        {
            _time.Advance(TimeSpan.FromMilliseconds(advance ? 200 : 0));
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Cancel);
        }
    }
}
