using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Gateways.Tests.Tenants;

public sealed class TenantModeTests
{
    private static CancellationToken Token => GatewayCluster.Cancellation;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Tenant_WithoutEnforcedAcls_KeepsItsLimitsAndProtectsAccounts(bool audits)
    {
        var mode = audits ? AuthorizationMode.Audit : AuthorizationMode.Off;
        await using var cluster = await GatewayCluster.StartAsync(
            1,
            broker => (broker.Authorization.Mode, broker.Groups.Coordinators, broker.Groups.GroupsMax) = (mode, 1, 4),
            isSecure: true);
        await cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Tenants, Token);
        var root = cluster.Client.Admin;
        await root.Tenants.CreateAsync("a", new() { Administrators = ["User:ann"], Partitions = 1 }, null, Token);
        await root.Tenants.CreateAsync("b", new() { Definitions = 9 }, null, Token);
        await root.Security.CreateUserAsync("ann", "password", cancellationToken: Token);
        await using var client = cluster.Connect(new() { User = "ann", Password = "password" });
        var ann = client.Admin;

        await ann.Security.CreateUserAsync("a.app", password: null, cancellationToken: Token);
        await ann.CreateTopicAsync("b.t", cancellationToken: Token);
        await ann.ResetGroupAsync("b.1", new() { Topic = "b.t", Create = true, To = StartPosition.Latest }, Token);

        var secondGroup = client.ConsumeAsync("b.2", ["b.t"], static (_, _) => Task.CompletedTask, null, Token);
        Assert.Equal(ErrorCode.TenantLimitExceeded, await CodeAsync(secondGroup));
        Assert.Equal(2, (await ann.Tenants.ListAsync(Token)).Count);
        Assert.Equal(ErrorCode.TenantLimitExceeded, await CodeAsync(root.CreateTopicAsync("a.t", 2, 1, Token)));
        Assert.Equal(ErrorCode.AccessDenied, await CodeAsync(ann.Security.SetPasswordAsync("admin", null, Token)));
        Assert.Equal(ErrorCode.AccessDenied, await CodeAsync(ann.Tenants.DeleteAsync("a", Token)));
    }

    private static async Task<ErrorCode> CodeAsync(Task call) =>
        (await Assert.ThrowsAsync<ClusterLogException>(() => call)).Code;
}
