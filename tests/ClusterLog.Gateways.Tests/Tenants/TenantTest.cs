using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Gateways.Tests.Tenants;

/// <summary>Gives each test a tenant, and a user with rights on its names and on a neighbouring tenant's.</summary>
public abstract class TenantTest(SecureCluster secure) : IAsyncLifetime
{
    internal ContractUser User { get; private set; } = null!;

    internal GatewayCluster Cluster => secure.Cluster;

    protected Admin Admin => secure.Admin;

    protected string Tenant => User.Name;

    protected string Neighbour => $"{User.Name}n";

    protected CancellationToken Token => User.Token;

    public async ValueTask InitializeAsync()
    {
        User = await ContractUser.CreateAsync(secure);
        await Task.WhenAll(Cluster.Brokers.Select(one => one.WaitForFeatureLevelAsync(FeatureLevel.Tenants, Token)));
        await Admin.Tenants.CreateAsync(Tenant, prefix: $"{Tenant}-", cancellationToken: Token);
        await Admin.Tenants.CreateAsync(Neighbour, new() { StoredBytes = 1L << 30 }, $"{Neighbour}-", Token);
    }

    public async ValueTask DisposeAsync()
    {
        await User.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    protected async Task SetLimitAsync(long bytes)
    {
        await Admin.Tenants.UpdateAsync(Tenant, new() { StoredBytes = bytes }, Token);
        await Cluster.SyncAsync();
    }

    /// <summary>Waits until every broker has measured a use that meets the condition.</summary>
    protected Task UntilStoredAsync(Func<long, bool> condition) => GatewayCluster.UntilAsync(() => Task.FromResult(
        Cluster.Brokers.TrueForAll(broker => broker.Metadata.Snapshot.Security.Tenants.Find(Tenant) is { } tenant
            && broker.Health.Sync.Tenants.Find(tenant) is { } account
            && condition(account.Measured) && condition(account.Used))));

    /// <summary>Lowers the limit below the size of an empty topic.</summary>
    protected async Task MakeFullAsync()
    {
        await SetLimitAsync(1);
        await UntilStoredAsync(static bytes => bytes > 0);
    }

    protected void AssertNamesTenant(string text) =>
        Assert.Matches($"Tenant .+{Tenant}.+ stores [0-9]+ bytes.*; its limit on stored bytes is [0-9]+", text);

    protected async Task AssertRefusedAsync(Func<Task> write)
    {
        var error = await Assert.ThrowsAnyAsync<ClusterLogException>(write);
        Assert.Equal((ErrorCode.TenantLimitExceeded, false), (error.Code, error.IsOutcomeUnknown));
        AssertNamesTenant(error.Message);
    }
}
