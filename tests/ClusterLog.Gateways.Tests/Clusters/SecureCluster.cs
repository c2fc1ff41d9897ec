using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Security;

[assembly: AssemblyFixture(typeof(SecureCluster))]
[assembly: CollectionBehavior(MaxParallelThreads = 8)]

namespace ClusterLog.Gateways.Tests.Clusters;

/// <summary>Three brokers with TLS, logins and ACLs, shared by tests that use names of their own.</summary>
public sealed class SecureCluster : IAsyncLifetime
{
    internal GatewayCluster Cluster { get; private set; } = null!;

    internal Admin Admin => Cluster.Client.Admin;

    public async ValueTask InitializeAsync() =>
        Cluster = await GatewayCluster.StartAsync(3, Configure, isSecure: true);

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();

    /// <summary>Creates a user with all rights on names that start with its own.</summary>
    internal async Task<Credentials> CreateUserAsync(string name)
    {
        await Admin.Security.CreateUserAsync(name, "password");
        await Admin.Security.AddAclsAsync(new[] { AclResourceType.Topic, AclResourceType.Subscription }
            .Select(type => new AclEntry($"User:{name}", type, name, AclOperation.All) { IsPrefix = true }));
        await Cluster.SyncAsync();
        return new() { User = name, Password = "password" };
    }

    private static void Configure(BrokerOptions options) =>
        (options.Push.AllowedDestinations, options.Web.Mode) = (GatewayCluster.Host, WebMode.Api);
}
