using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.IdentityModel.Tokens;
using static ClusterLog.Broker.Tests.Services.Authentication.LoginCluster;

namespace ClusterLog.Broker.Tests.Services.Authentication;

[Trait("Category", "Sweep")]
public sealed class TokenTests : IAsyncDisposable
{
    private readonly LoginCluster _login = new();

    public ValueTask DisposeAsync() => _login.DisposeAsync();

    [Fact(Timeout = HangsAfterMs)]
    public async Task InvalidTokens_FailWithTheReason()
    {
        await _login.StartAsync(options => options.Authentication.Oidc.UserPrefix = "");
        var issuer = _login.Issuer;
        await _login.LogInAsync(Bearer(issuer.Issue("carol")));
        (string Token, string Reason)[] cases =
        [
            ("garbage", "not a valid JWT"),
            (issuer.Issue("carol", seconds: -2), "expired"),
            (Changed(token => token.Expires = null), "no expiry"),
            (Changed(token => token.NotBefore = token.Expires!.Value.AddSeconds(-1)), "not valid yet"),
            (Changed(token => token.Audience = "other"), "another audience"),
            (Changed(token => token.Issuer = "other"), "another issuer"),
            (Changed(token => token.SigningCredentials = null), "not signed"),
            (Changed(token => token.SigningCredentials = new(LoopbackIssuer.NewKey(issuer.Key.KeyId), "ES256")), "not signed"),
            (Changed(token => token.SigningCredentials = new(new SymmetricSecurityKey(new byte[32]) { KeyId = issuer.Key.KeyId }, "HS256")), "not signed"),
            (issuer.Issue(""), "no text claim"),
            (issuer.Issue("a\nb"), "control characters"),
            (issuer.Issue("admin"), "reserved"),
            (issuer.Issue("ANONYMOUS"), "reserved"),
            (issuer.Issue("alice"), "has a password"),
        ];

        await Task.WhenAll(cases.Select(one => AssertFailsAsync(_login.LogInAsync(Bearer(one.Token)), one.Reason)));
        await AssertFailsAsync(_login.LogInAsync(Bearer(issuer.Issue("carol")), new()), "only sent over TLS");

        string Changed(Action<SecurityTokenDescriptor> change) => issuer.Issue("carol", change: change);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Issuer_DownThenRotatingItsKey_IsFollowed()
    {
        await _login.StartAsync();
        var (issuer, old) = (_login.Issuer, _login.Issuer.Issue("admin"));
        var raw = await _login.OpenAsync(isEncrypted: true);
        var request = Sasl("OAUTHBEARER", SaslText.FormatBearer(old));
        issuer.IsDown = true;
        Assert.Equal(ErrorCode.MetadataNotAvailable, (await raw.TryAskAsync(request)).Error);

        issuer.IsDown = false;
        await _login.LogInAsync(Bearer(old));
        raw = await _login.OpenAsync(isEncrypted: true);
        Assert.Equal("oidc/admin", (await raw.TryAskAsync(request)).Body<AuthenticateResponse>().User);

        issuer.Key = LoopbackIssuer.NewKey();
        var file = _login.Certificates.PathOf("token");
        await File.WriteAllTextAsync(file, $"Bearer {issuer.Issue("carol")}\r\n", Cancel);
        await _login.LogInAsync(new() { TokenFile = file });
        await AssertFailsAsync(_login.LogInAsync(Bearer(old)), "not signed");
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task TokenProvider_FailingOnce_RenewsOnTheSameConnection()
    {
        await _login.StartAsync();
        await _login.LogInAsync(Bearer(_login.Issuer.Issue("carol")));
        var (calls, time) = (0, new ManualTimeProvider());
        var options = new ClusterLogClientOptions { TimeProvider = time, RequestTimeout = TimeSpan.FromDays(10), Credentials = new() { TokenProvider = Provide } };
        options.Layer = new ClientTls(_login.Certificates.Trust().ToFiles()!, NullLogger.Instance).ConnectAsync;
        await using var pool = new ConnectionPool(options, NullLogger.Instance);
        var connection = await pool.GetAsync(BrokerAddress.Parse($"{_login.Cluster[1].ClientEndPoint}"));

        // A fourth call shows that the broker has answered the third.
        while (Volatile.Read(ref calls) < 4)
        {
            time.Advance(TimeSpan.FromSeconds(10));
            var answer = await connection.SendAsync<MetadataRequest, MetadataResponse>(new(["orders"]), options.RequestTimeout, Cancel);
            Assert.Equal(ErrorCode.None, Assert.Single(answer.Topics).Error);
        }

        // It came after half of the renewed lifetime, not of the first.
        Assert.True(time.GetElapsedTime(0) > TimeSpan.FromSeconds(1000));

        ValueTask<string> Provide(CancellationToken _) => Interlocked.Increment(ref calls) switch
        {
            1 => new(_login.Issuer.Issue("carol", seconds: 200)),
            2 => throw new IOException("down"),
            _ => new(_login.Issuer.Issue("carol", seconds: 3000)),
        };
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task OpenConnections_SurviveARenewalThatFailsTransiently_AndCloseWhenTheirKeyIsWithdrawn()
    {
        await _login.StartAsync(options => options.Authentication.FailuresPerMinuteMax = 1);
        var (issuer, next) = (_login.Issuer, LoopbackIssuer.NewKey());
        await _login.LogInAsync(Bearer(issuer.Issue("carol")));
        var raw = await _login.OpenAsync(isEncrypted: true);
        Assert.Equal(ErrorCode.None, (await raw.TryAskAsync(Login(issuer.Issue("carol")))).Error);

        // The connection has made no request yet, like one that a client opens ahead of time.
        issuer.IsDown = true;
        Assert.Equal(ErrorCode.MetadataNotAvailable, (await raw.TryAskAsync(Login(issuer.Issue("carol", next)))).Error);
        Assert.Empty(await raw.ReadAllAsync("orders", 0));
        var waiting = _login.LogInAsync(Bearer(issuer.Issue("carol", next)));
        await _login.LogInAsync(Bearer(issuer.Issue("carol")));

        (issuer.Key, issuer.IsDown) = (next, false);
        await waiting;
        Assert.Empty(await raw.ReceiveUntilClosedAsync());

        static AuthenticateRequest Login(string token) => Sasl("OAUTHBEARER", SaslText.FormatBearer(token));
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Claims_RolesAndUnverifiedAddresses_MakeNoAdmin()
    {
        await _login.StartAsync(options => options.Authentication.Oidc.UserClaim = "email");
        await _login.Admin.Security.CreateUserAsync("oidc/ops@example.com", null, ["admin"], Cancel);

        await CreateUserAsync("ops@example.com", isVerified: true);
        await AssertFailsAsync(CreateUserAsync("ops@example.com", isVerified: false), "unverified email");
        await AssertFailsAsync(CreateUserAsync("admin", isVerified: true), "needs Alter", ErrorCode.AccessDenied);
        await _login.Admin.Security.DeleteUserAsync("oidc/ops@example.com", Cancel);
        var deleted = CreateUserAsync("ops@example.com", isVerified: true);
        await AssertFailsAsync(deleted, "needs Alter", ErrorCode.AccessDenied);
        AclEntry alter = new("User:oidc/ann@example.com", AclResourceType.Cluster, "*", AclOperation.Alter);
        await _login.Admin.Security.AddAclsAsync([alter], Cancel);
        await AssertFailsAsync(CreateUserAsync("ann@example.com", isVerified: false), "unverified email");

        Task CreateUserAsync(string email, bool isVerified)
        {
            var token = _login.Issuer.Issue("admin", change: token =>
            {
                (token.Claims["email"], token.Claims["email_verified"]) = (email, isVerified);
                token.Claims["roles"] = token.Claims["groups"] = new List<string> { "admin" };
            });
            return _login.Connect(Bearer(token)).Admin.Security.CreateUserAsync("new", null, cancellationToken: Cancel);
        }
    }

    private static Credentials Bearer(string token) => new() { TokenProvider = _ => new(token) };
}
