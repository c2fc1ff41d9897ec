using System.Text;
using System.Text.RegularExpressions;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Tests.Services.Authentication;
using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Sessions;

public sealed partial class LoginTests(SecureCluster secure)
{
    [Fact]
    public async Task Authorization_Malformed_Gets401()
    {
        string[] headers = ["Basic !", "Basic YQ==", "Basic Og==", "Bearer x", "Bearer", "Digest a"];
        var replies = await Task.WhenAll(headers.Select(header => secure.Cluster.Connect().With("Authorization", header).SendAsync("GET topics")));
        Assert.All(replies, static reply => reply.IsProblem(401, "AuthenticationFailed"));
    }

    [Fact]
    public async Task WrongPasswords_ThrottleOnlyTheirAddress()
    {
        var local = await secure.CreateUserAsync("forgetful", "read");
        var remote = secure.Cluster.Connect(from: "127.0.0.2").As("forgetful", SecureCluster.Password);
        await remote.OkAsync("GET me");
        var mistaken = secure.Cluster.Connect(from: "127.0.0.2").As("forgetful", "wrong");
        await WebCluster.UntilAsync(async () => (await mistaken.SendAsync("GET me")).Status == 429);

        (await remote.SendAsync("GET me")).IsProblem(429, "TooManyRequests");
        await local.OkAsync("GET topics/forgetful/records");
    }

    [Theory]
    [InlineData("near", ",'host':'127.0.0.1'")]
    [InlineData("far", ",'host':'127.0.0.3','isDeny':true", "read")]
    public async Task HostAcl_AppliesToTheHttpCaller(string user, string rule, params string[] rights)
    {
        var local = await secure.CreateUserAsync(user, rights);
        await secure.AddAclAsync(user, user, "read", rule);
        await local.OkAsync($"GET topics/{user}/records");
        (await secure.Cluster.Connect(from: "127.0.0.3").As(user, SecureCluster.Password).SendAsync($"GET topics/{user}/records")).IsProblem(403, "AccessDenied");
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task ProducerId_FromAnotherHost_IsDeniedAndAuditedWithTheCaller()
    {
        await secure.CreateUserAsync("writer", "describe");
        await secure.AddAclAsync("writer", "writer", "write", ",'host':'127.0.0.1'");
        var remote = secure.Cluster.Connect(from: "127.0.0.4").As("writer", SecureCluster.Password);
        Assert.Contains("InitProducer", (await remote.SendAsync("POST topics/writer/records", "{'records':[{'value':1}]}")).IsProblem(403, "AccessDenied").Text);
        await WebCluster.UntilAsync(async () =>
            (await secure.Admin.SendAsync("GET topics/__audit/records?partition=2&limit=1000")).Text.Contains("clusterlog-http/127.0.0.4"));
    }

    [Fact]
    public async Task DescribeOnly_CannotReadOrWrite()
    {
        var user = await secure.CreateUserAsync("onlooker", "describe");
        await user.OkAsync("GET topics/onlooker");
        (await user.SendAsync("GET topics/onlooker/tail")).IsProblem(403, "AccessDenied");
        (await user.SendAsync("POST topics/onlooker/records", "{'records':[{'value':1}]}")).IsProblem(403, "AccessDenied");
    }

    [Theory]
    [InlineData("changed", "PUT users/changed/password", "{'password':'another one'}")]
    [InlineData("deleted", "DELETE users/deleted", null)]
    public async Task Revocation_EndsTailsAndSessions(string name, string change, string? body)
    {
        var user = await secure.CreateUserAsync(name, "read");
        await LogInAsync(user, name, SecureCluster.Password);
        var tail = await user.TailAsync($"topics/{name}/tail");

        await secure.Admin.OkAsync(change, body);

        (await user.SendAsync("GET me")).IsProblem(401, "AuthenticationFailed");
        Assert.StartsWith("/login?error=expired", $"{(await user.SendAsync("GET /")).Headers.Location}");
        Assert.Equal("problem", (await tail.SingleAsync(WebCluster.Cancellation)).EventType);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Form_LogsInAndOut_OnlyWithItsToken()
    {
        await secure.CreateUserAsync("ann");
        var browser = secure.Cluster.Connect();
        Assert.Equal("/login?returnUrl=%2Fbrokers%3Fa%3D1", $"{(await browser.SendAsync("GET /brokers?a=1")).Headers.Location}");
        Assert.Equal(401, (await browser.SendAsync("POST /_blazor/negotiate")).Status);
        Assert.Contains("error=expired", $"{(await PostAsync(browser, "/login", ("user", "ann"), ("password", SecureCluster.Password))).Headers.Location}");
        Assert.Contains("error=failed", $"{(await LogInAsync(browser, "ann", "wrong")).Headers.Location}");
        Assert.Equal("/", $"{(await LogInAsync(secure.Cluster.Connect(), "ann", SecureCluster.Password, "//other.example")).Headers.Location}");

        var login = await LogInAsync(browser, "ann", SecureCluster.Password, "/brokers");
        var cookie = Assert.Single(login.Headers.GetValues("Set-Cookie"));
        Assert.Equal("/brokers", $"{login.Headers.Location}");
        Assert.EndsWith("secure; samesite=lax; httponly", cookie);
        Assert.Equal(401, (await browser.SendAsync("GET me")).Status);
        Assert.Equal(400, (await PostAsync(browser, "/logout")).Status);

        // Another broker of the same host gets the cookie too, and must leave it alone.
        var other = await secure.Cluster.Connect(2).With("Cookie", cookie.Split(';')[0]).SendAsync("GET /");
        Assert.DoesNotContain(cookie.Split('=')[0], $"{other.Headers}");
        var copy = secure.Cluster.Connect().With("Cookie", cookie.Split(';')[0]);
        await copy.OkAsync("GET /");
        await PostAsync(browser, "/logout", await TokenAsync(browser));
        Assert.Equal(302, (await copy.SendAsync("GET /")).Status);
    }

    [Fact]
    public async Task Metrics_BasicInLatin1_LogsIn()
    {
        await using var cluster = await WebCluster.StartAsync(
            1, static options => options.Authorization.ProtectMetrics = MetricsProtection.All, isSecure: true);
        var password = File.ReadAllText(cluster.Brokers[0].Options.Authentication.AdminPasswordFile!).Trim();
        await cluster.Connect().As("admin", password)
            .OkAsync("POST users", $"{{'name':'scraper','password':'{SecureCluster.Password}','roles':['admin']}}");
        var latin1 = Convert.ToBase64String(Encoding.Latin1.GetBytes($"scraper:{SecureCluster.Password}"));

        Assert.Equal(401, (await cluster.Connect().SendAsync("GET /metrics")).Status);
        await cluster.Connect().With("Authorization", $"Basic {latin1}").OkAsync("GET /metrics");
    }

    [Fact]
    public async Task Basic_WithAnotherFormOrEncodingOfThePassword_LogsIn()
    {
        await secure.CreateUserAsync("accented");
        var decomposed = SecureCluster.Password.Replace("\u00E4", "a\u0308");
        var latin1 = Convert.ToBase64String(Encoding.Latin1.GetBytes($"accented:{SecureCluster.Password}"));

        await secure.Cluster.Connect().As("accented", decomposed).OkAsync("GET topics");
        await secure.Cluster.Connect().With("Authorization", $"Basic {latin1}").OkAsync("GET topics");
        Assert.Equal("/", $"{(await LogInAsync(secure.Cluster.Connect(), "accented", decomposed)).Headers.Location}");
    }

    [Fact]
    public async Task Token_WithAKeyThatIsUnknownThenPublishedThenWithdrawn_Gets503Then200Then401()
    {
        var (issuer, key, browser) = (secure.Issuer, LoopbackIssuer.NewKey(), secure.Cluster.Connect());
        var token = issuer.Issue("rotated", key);
        var large = issuer.Issue("large", change: large => large.Claims["groups"] = new string('g', 23_000));
        await WebCluster.UntilAsync(async () => (await Bearer(large).SendAsync("GET topics")).Status == 200);
        var api = Bearer(token);

        issuer.IsDown = true;
        var unavailable = await api.SendAsync("GET topics");
        (issuer.IsDown, issuer.OtherKeys) = (false, [LoopbackIssuer.JsonOf(key)]);
        unavailable.IsProblem(503, "MetadataNotAvailable");
        Assert.NotNull(unavailable.Headers.RetryAfter);

        await WebCluster.UntilAsync(async () => (await api.SendAsync("GET topics")).Status == 200);
        await PostAsync(browser, "/login", await TokenAsync(browser), ("token", token));
        await browser.OkAsync("GET /");

        // A token with an unknown key brings the next download forward.
        issuer.OtherKeys = [];
        var stranger = Bearer(issuer.Issue("stranger", LoopbackIssuer.NewKey()));
        await WebCluster.UntilAsync(async () => (await stranger.SendAsync("GET me")).Status == 401);
        await WebCluster.UntilAsync(async () => (await api.SendAsync("GET me")).Status == 401);
        Assert.Equal(302, (await browser.SendAsync("GET /")).Status);

        HttpCaller Bearer(string text) => secure.Cluster.Connect().With("Authorization", $"Bearer {text}");
    }

    private static async Task<Reply> LogInAsync(HttpCaller browser, string user, string password, string returnUrl = "/") =>
        await PostAsync(browser, "/login", await TokenAsync(browser), ("user", user), ("password", password), ("returnUrl", returnUrl));

    private static async Task<(string, string)> TokenAsync(HttpCaller browser) =>
        ("__RequestVerificationToken", Token().Match((await browser.OkAsync("GET /login")).Text).Groups[1].Value);

    private static Task<Reply> PostAsync(HttpCaller browser, string path, params (string, string)[] fields) =>
        browser.SendAsync($"POST {path}", new FormUrlEncodedContent(fields.ToDictionary()));

    [GeneratedRegex("__RequestVerificationToken\" value=\"([^\"]+)")]
    private static partial Regex Token();
}
