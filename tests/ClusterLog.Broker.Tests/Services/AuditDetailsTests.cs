using ClusterLog.Broker.Services;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Tests.Services;

public sealed class AuditDetailsTests
{
    private const string Secret = "hunter2";

    [Fact]
    public void Of_EverySecurityActionOfClients_NamesTheChangeAndNoSecret()
    {
        var change = new SecurityChange(default, "ann")
        {
            Roles = ["ops"],
            Acls = [new("User:ann", AclResourceType.Topic, "t", AclOperation.Read)],
            Quota = new(FetchBytesPerSecond: 0, Connections: 5),
            KeyId = "KEY",
            KeySecret = Secret,
        };

        Assert.Equal(
            [
                "create the user without a password, and grant role ops",
                "remove the password",
                "delete the user",
                "grant role ops",
                "revoke role ops",
                "delete role ops",
                "add 1 ACL: allow User:ann Read on Topic 't' from *",
                "remove 1 ACL: allow User:ann Read on Topic 't' from *",
                "set the quota: unlimited fetched bytes per second, at most 5 connections",
                "clear the quota",
                "create access key KEY",
                "delete access key KEY",
            ],
            Enum.GetValues<SecurityAction>().Where(static action => action < SecurityAction.BootstrapAdmin)
                .Select(action => AuditDetails.Of(change with { Action = action })));
    }

    [Fact]
    public void Of_TenantChange_NamesOnlyWhatChanges()
    {
        var update = new TenantUpdate { Administrators = ["User:a", "Role:b"], StoredBytes = 2000, Partitions = 0 };

        Assert.Equal("delete the tenant", AuditDetails.Of(new TenantChange(TenantAction.Delete, "shop")));
        Assert.Equal(
            "create the tenant: prefix 's.', administrators User:a and Role:b, at most 2,000 stored bytes, "
            + "unlimited partitions",
            AuditDetails.Of(new TenantChange(TenantAction.Create, "shop") { Prefix = "s.", Settings = update }));
    }

    [Fact]
    public void With_UnknownSetting_OmitsItsValue() => Assert.Equal(
        "alter the topic; set retention.time=7d, the unknown setting 'sasl.password'",
        AuditDetails.With("alter the topic", [new("retention.time", "7d"), new("sasl.password", Secret)]));

    [Theory]
    [InlineData(0, 0, "")]
    [InlineData(0, 1, " with 1 replica")]
    [InlineData(2, 3, " with 2 partitions and 3 replicas")]
    public void Counts_Defaults_AreNotNamed(int partitions, int replicas, string expected) =>
        Assert.Equal(expected, AuditDetails.Counts("with", partitions, replicas));
}
