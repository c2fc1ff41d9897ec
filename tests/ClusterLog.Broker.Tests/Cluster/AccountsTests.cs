using ClusterLog.Broker.Controllers.Accounts;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

public class AccountsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task SecurityAdmin_Changes_AreListedAfterARestart()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancel);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Security, Cancel);
        await using var client = cluster.CreateClient();
        var admin = client.Admin.Security;
        var acl = new AclEntry("Role:ops", AclResourceType.Topic, "t", AclOperation.Read);
        await admin.CreateUserAsync("ann", "pencil", ["admin", "old", "temp"], Cancel);
        await admin.GrantRoleAsync("ann", "ops", Cancel);
        await admin.RevokeRoleAsync("ann", "temp", Cancel);
        await admin.AddAclsAsync([acl, acl, acl with { IsDeny = true }, acl with { Principal = "Role:old" }], Cancel);
        await admin.RemoveAclsAsync([acl with { IsDeny = true }], Cancel);
        await admin.DeleteRoleAsync("old", Cancel);
        await admin.SetQuotaAsync("ann", new(1, 2), Cancel);
        await admin.SetQuotaAsync("ann", new(0), Cancel);
        await admin.SetQuotaAsync("*", new(5, Connections: 99), Cancel);
        Assert.Equal(new(0, 2, null, 99), cluster[1].Metadata.Snapshot.Security.QuotaOf("ann"));
        await admin.ClearQuotaAsync("*", Cancel);
        await FailsAsync(ErrorCode.UserAlreadyExists, admin.CreateUserAsync("ann", null, null, Cancel));
        await FailsAsync(ErrorCode.UnknownUser, admin.DeleteUserAsync("bob", Cancel));
        await FailsAsync(ErrorCode.InvalidArgument, admin.CreateUserAsync("*", null, null, Cancel));
        await FailsAsync(ErrorCode.InvalidArgument, admin.DeleteUserAsync("ann", Cancel));
        await FailsAsync(ErrorCode.InvalidArgument, admin.SetPasswordAsync("ann", null, Cancel));

        await RestartAsync(cluster);

        Assert.Equal(["admin", "ops"], Assert.Single(await admin.ListUsersAsync(Cancel)).Roles);
        Assert.Equal([acl], await admin.ListAclsAsync(Cancel));
        Assert.Equal(new(0, 2), Assert.Single(await admin.ListQuotasAsync(Cancel)).Value);
    }

    [Fact]
    public async Task AdminPassword_FromFile_IsAppliedOnceAndCanBeReset()
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, "first\r\n", Cancel);
            await using var cluster = await TestCluster.StartAsync(3, Cancel, options => options.Authentication.AdminPasswordFile = file);
            await using var client = cluster.CreateClient();
            Assert.True((await AdminAfterAsync(cluster, changes: 1)).Verifiers.All(static verifier => verifier.Matches("first")));

            await client.Admin.Security.SetPasswordAsync("admin", "second", Cancel);
            await RestartAsync(cluster);
            await client.Admin.Security.CreateUserAsync("ann", null, ["admin"], Cancel);
            await client.Admin.Security.RevokeRoleAsync("admin", "admin", Cancel);
            Assert.True((await AdminAfterAsync(cluster, changes: 4)).Verifiers[0].Matches("second"));

            var reset = Path.Combine(cluster.OptionsOf(1).DataDirectory, AdminBootstrap.ResetFileName);
            await File.WriteAllTextAsync(reset, "third", Cancel);
            await RestartAsync(cluster);
            var admin = await AdminAfterAsync(cluster, changes: 5);
            Assert.True(admin.IsAdmin && admin.Verifiers[1].Matches("third"));
            Assert.False(File.Exists(reset));
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public async Task SecurityAdmin_AuthorizationOff_DeniesChangesOnceThereIsAnAdmin()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancel, static options => options.Authentication.Mode = AuthenticationMode.Optional);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Security, Cancel);
        await using var client = cluster.CreateClient();
        await client.Admin.Security.CreateUserAsync("ann", "pencil", ["admin"], Cancel);

        await FailsAsync(ErrorCode.AccessDenied, client.Admin.Security.SetPasswordAsync("ann", "other", Cancel));
    }

    private static async Task<UserAccount> AdminAfterAsync(TestCluster cluster, int changes)
    {
        while (cluster.Running.Any(broker => broker.Metadata.Snapshot.Security.RecentChanges.Length < changes))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, Cancel);
        }

        return cluster[2].Metadata.Snapshot.Security.Users["admin"];
    }

    private static async Task RestartAsync(TestCluster cluster)
    {
        await cluster.StopBrokerAsync(1);
        await cluster.StartBrokerAsync(1, Cancel);
        await cluster.WaitUntilReadyAsync(Cancel);
    }

    private static async Task FailsAsync(ErrorCode code, Task call) => Assert.Equal(code, (await Assert.ThrowsAnyAsync<ClusterLogException>(() => call)).Code);
}
