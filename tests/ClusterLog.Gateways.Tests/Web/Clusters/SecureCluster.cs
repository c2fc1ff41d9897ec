using ClusterLog.Broker.Tests.Services.Authentication;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Web.Clusters;

[assembly: AssemblyFixture(typeof(SecureCluster))]

namespace ClusterLog.Gateways.Tests.Web.Clusters;

/// <summary>Three brokers with TLS, logins and ACLs, shared by tests that use names of their own.</summary>
public sealed class SecureCluster : IAsyncLifetime
{
    internal const string Password = "pä55:word";
    internal const string JoinToken = "join-token-of-the-web-tests";

    internal LoopbackIssuer Issuer { get; } = new();

    internal WebCluster Cluster { get; private set; } = null!;

    internal HttpCaller Admin => field ??= AdminAt(1);

    internal string AdminPassword =>
        File.ReadAllText(Cluster.Brokers[0].Options.Authentication.AdminPasswordFile!).Trim();

    public async ValueTask InitializeAsync()
    {
        await Issuer.StartAsync();
        Cluster = await WebCluster.StartAsync(3, isSecure: true, configure: options =>
        {
            (options.Authentication.Oidc.Issuer, options.Authentication.Oidc.Audience) = (Issuer.Url, LoopbackIssuer.Audience);
            options.Authentication.FailuresPerMinuteMax = 2;
            options.JoinToken = JoinToken;
            options.Links.AllowedSources = "127.0.0.1";
        });
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        await Issuer.DisposeAsync();
    }

    internal HttpCaller AdminAt(int broker) => Cluster.Connect(broker).As("admin", AdminPassword);

    internal ClusterLogClient ConnectAdmin()
    {
        var options = Cluster.Brokers[0].Options;
        return new(new ClusterLogClientOptions
        {
            Bootstrap = [$"127.0.0.1:{options.ClientListen.Port}"],
            Tls = new() { Enabled = true, CaFile = options.Tls.CaFile },
            Credentials = new() { User = "admin", PasswordFile = options.Authentication.AdminPasswordFile },
        });
    }

    /// <summary>Creates a user, and a topic of the same name on which it has these rights.</summary>
    internal async Task<HttpCaller> CreateUserAsync(string name, params string[] operations)
    {
        await Admin.OkAsync("POST users", $"{{'name':'{name}','password':'{Password}'}}");
        await Admin.OkAsync("POST topics", $"{{'name':'{name}'}}");
        foreach (var operation in operations)
        {
            await AddAclAsync(name, name, operation);
        }

        return Cluster.Connect().As(name, Password);
    }

    internal Task AddAclAsync(string user, string topic, string operation, string more = "") => Admin.OkAsync(
        "POST acls", $"{{'acls':[{{'principal':'User:{user}','resourceType':'topic','resourceName':'{topic}','operation':'{operation}'{more}}}]}}");
}
