using ClusterLog.Broker.Controllers.Accounts;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Accounts;

public class AccountLimitsTests
{
    private MetadataSnapshot _snapshot = new() { FeatureLevel = FeatureLevel.Gateways };

    [Fact]
    public void AccessKeys_UpToTheLimit_SurviveANewPasswordButNotTheirUser()
    {
        Apply(new(SecurityAction.CreateUser, "ann"));
        var results = Enumerable.Range(0, 5001)
            .Select(i => Apply(new(SecurityAction.CreateAccessKey, "ann") { KeyId = $"{i:D20}", KeySecret = "s" }))
            .ToList();
        Assert.Equal(5000, results.IndexOf(ErrorCode.InvalidArgument));

        Apply(new(SecurityAction.SetPassword, "ann") { Verifiers = ScramVerifier.CreateAll("pencil") });
        Assert.Equal(5000, _snapshot.Security.AccessKeys.Count);
        Assert.Equal(
            [(ScramMechanism.Sha256, 8192), (ScramMechanism.Sha512, 8192)],
            _snapshot.Security.Users["ann"].Verifiers.Select(static one => (one.Mechanism, one.Iterations)));
        Apply(new(SecurityAction.DeleteUser, "ann"));
        Assert.Empty(_snapshot.Security.AccessKeys);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Check_AtAndBeyondEachLimit_AcceptsOnlyTheLimit(int excess)
    {
        var acl = new AclEntry("User:ann", AclResourceType.Topic, "t", AclOperation.Read);
        SecurityChange[] changes =
        [
            new(SecurityAction.AddAcls) { Acls = [.. Enumerable.Repeat(acl, 100 + excess)] },
            new(SecurityAction.AddAcls) { Acls = [acl with { ResourceName = new('t', 256 + excess) }] },
            new(SecurityAction.CreateUser, new('u', 256 + excess)),
            new(SecurityAction.GrantRoles, "ann") { Roles = [new('r', 64 + excess)] },
        ];
        Assert.All(changes, change => Assert.Equal(excess == 0, SecurityValidation.Check(change) is null));
    }

    [Fact]
    public async Task AdminBootstrap_EmptyResetFile_FailsAndKeepsTheFile()
    {
        var (folder, token) = (Directory.CreateTempSubdirectory(), TestContext.Current.CancellationToken);
        try
        {
            var file = Path.Combine(folder.FullName, AdminBootstrap.ResetFileName);
            await File.WriteAllTextAsync(file, "", token);
            var options = new BrokerOptions { DataDirectory = folder.FullName };
            var bootstrap = new AdminBootstrap(options, null!, null!, null!, TimeProvider.System, NullLogger.Instance);

            var error = await Assert.ThrowsAsync<IOException>(() => bootstrap.RunAsync(token));
            Assert.StartsWith("The admin password file cannot be used.", error.Message, StringComparison.Ordinal);
            Assert.True(File.Exists(file));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private ErrorCode Apply(SecurityChange change)
    {
        var index = _snapshot.Version.Value + 1;
        var next = _snapshot with { Version = new(index) };
        (_snapshot, var result) = SecurityRules.Alter(next, new((long)index, change));
        return result.Error;
    }
}
