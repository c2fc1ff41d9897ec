using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Accounts;

public class SecurityRulesTests
{
    private static readonly IReadOnlyList<ScramVerifier> Verifiers = ScramVerifier.CreateAll("pencil");
    private static readonly AclEntry Acl = new("User:ann", AclResourceType.Topic, "t", AclOperation.Read);
    private MetadataSnapshot _snapshot = new() { FeatureLevel = FeatureLevel.Security };

    private SecuritySnapshot State => _snapshot.Security;

    [Fact]
    public void Alter_RandomChanges_KeepAnAdminIgnoreRetriesAndSurviveSnapshots() => Assert.All(Enumerable.Range(0, 30), seed =>
    {
        var random = new Random(seed);
        var applied = new List<(SecurityChange Change, long Id)>();
        _snapshot = new() { FeatureLevel = seed % 2 == 0 ? FeatureLevel.Security : FeatureLevel.Gateways };
        for (var id = 1; id < 60; id++)
        {
            var (before, change) = (State, Draw(random));
            Assert.True(Apply(change, id) == ErrorCode.None || ReferenceEquals(before, State));
            Assert.True(State.HasAdmin || !before.HasAdmin);
            Assert.All(State.AccessKeys.Values, key => Assert.True(State.Users.ContainsKey(key.User)));
            if (!ReferenceEquals(before, State))
            {
                applied.Add((change, id));
            }
        }

        var expected = State;
        _snapshot = MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(_snapshot));
        Assert.All(applied.OrderBy(_ => random.Next()), retry => Assert.Equal(ErrorCode.None, Apply(retry.Change, retry.Id)));
        Assert.Equal(Flatten(expected), Flatten(State));
    });

    [Fact]
    public void Decode_MutatedCommand_FailsOrAppliesWithoutThrowing() => Assert.All(Enumerable.Range(0, 3000), seed =>
    {
        var random = new Random(seed);
        var bytes = MetadataCommandCodec.Encode(new AlterSecurityCommand(1, Draw(random))).ToArray();
        Assert.Null(MetadataCommandCodec.Decode(bytes.AsMemory(0, random.Next(bytes.Length)), out _));
        bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
        if (MetadataCommandCodec.Decode(bytes, out _) is AlterSecurityCommand command && SecurityValidation.Check(command.Change) is null)
        {
            Assert.NotEqual(ErrorCode.Internal, Apply(command.Change));
        }
    });

    [Fact]
    public void DeleteUser_ThenCreate_HasNewCredentialVersionAndOnlyDenyRules()
    {
        Apply(new(SecurityAction.CreateUser, "ann"));
        Apply(new(SecurityAction.SetPassword, "ann") { Verifiers = Verifiers });
        Apply(new(SecurityAction.GrantRoles, "ann") { Roles = ["ops"] });
        Assert.Equal(2, State.Users["ann"].CredentialVersion);
        Apply(new(SecurityAction.AddAcls) { Acls = [Acl, Acl with { IsDeny = true }] });
        Apply(new(SecurityAction.SetQuota, "ann") { Quota = new(1) });
        Apply(new(SecurityAction.DeleteUser, "ann"));
        Apply(new(SecurityAction.CreateUser, "ann"));

        Assert.Equal(7, State.Users["ann"].CredentialVersion);
        Assert.True(Assert.Single(State.Acls.Entries).IsDeny);
        Assert.Empty(State.Quotas);
    }

    [Fact]
    public void Alter_AtTheLimits_IsRefusedExceptForRecovery()
    {
        SecurityChange[] Changes(int i) =>
        [
            new(SecurityAction.CreateUser, $"{i}") { Roles = ["admin"] }, new(SecurityAction.SetQuota, $"{i}"),
            new(SecurityAction.GrantRoles, "0") { Roles = [$"{i}"] },
        ];
        Assert.Equal(5000 + 5000 + 15, Enumerable.Range(0, 5001).SelectMany(Changes).Count(change => Apply(change) == ErrorCode.None));
        Assert.Equal(ErrorCode.None, Apply(new(SecurityAction.AddAcls) { Acls = [.. Enumerable.Range(0, 10_000).Select(i => Acl with { ResourceName = $"{i}" })] }));
        Assert.Equal(ErrorCode.InvalidArgument, Apply(new(SecurityAction.AddAcls) { Acls = [Acl] }));
        Assert.Equal(ErrorCode.None, Apply(new(SecurityAction.ResetAdmin, "admin")));
        Assert.Equal(SecurityLimits.RecentChangesMax, State.RecentChanges.Length);
    }

    [Fact]
    public void Check_InvalidChange_IsRejected()
    {
        string[] names = ["", "*", "ANONYMOUS", " a", "a\nb", new('é', 129)];
        AclEntry[] acls =
        [
            Acl with { Principal = "ann" }, Acl with { Principal = "Role:admin" }, Acl with { Principal = "Role:*" }, Acl with { Operation = 0 },
            Acl with { Host = "localhost" }, Acl with { Host = "127.1" }, Acl with { ResourceName = "t*" }, Acl with { ResourceType = AclResourceType.Cluster },
        ];
        SecurityChange[] changes =
        [
            .. names.Select(static name => new SecurityChange(SecurityAction.CreateUser, name)),
            .. acls.Select(static acl => new SecurityChange(SecurityAction.AddAcls) { Acls = [acl] }),
            new(SecurityAction.ResetAdmin, "a"), new(SecurityAction.SetQuota, "a") { Quota = new(-1) },
            new(SecurityAction.SetPassword, "a") { Verifiers = [Verifiers[0] with { Iterations = 1 }] },
            new(SecurityAction.SetPassword, "a") { Verifiers = [Verifiers[0], Verifiers[0]] },
            new(SecurityAction.SetPassword, "a") { Verifiers = [Verifiers[0], ScramVerifier.CreateAll("other")[0]] },
        ];
        Assert.All(changes, static change => Assert.NotNull(SecurityValidation.Check(change)));
        Assert.Null(SecurityValidation.Check(new(SecurityAction.CreateUser, "oidc/a|b@c:d") { Verifiers = Verifiers }));
    }

    [Fact]
    public void Command_WithVerifiers_PrintsNoneAndNeedsTheLevel()
    {
        var command = new AlterSecurityCommand(1, new(SecurityAction.SetPassword, "ann") { Verifiers = Verifiers });
        Assert.EndsWith("Change = SetPassword }", command.ToString(), StringComparison.Ordinal);
        Assert.Equal(FeatureLevel.Security, FeatureGate.Needed(command).Level);
        command = new(1, new(SecurityAction.CreateAccessKey, "ann") { KeyId = "id", KeySecret = "secret" });
        Assert.EndsWith("Change = CreateAccessKey }", command.ToString(), StringComparison.Ordinal);
        Assert.Equal(FeatureLevel.Gateways, FeatureGate.Needed(command).Level);
    }

    private static object[] Flatten(SecuritySnapshot state) =>
    [
        .. state.Users.Values.SelectMany<UserAccount, object>(static user => [user.Name, user.CredentialVersion, user.CreatedVersion, .. user.Roles, .. user.Verifiers]),
        .. state.Acls.Entries, .. state.Quotas, .. state.RecentChanges, .. state.AccessKeys,
    ];

    private static SecurityChange Draw(Random random) => Draw(random, random.GetItems(Enum.GetValues<SecurityAction>(), 1)[0]);

    private static SecurityChange Draw(Random random, SecurityAction action) => new(action, $"u{random.Next(3)}")
    {
        KeyId = action is SecurityAction.CreateAccessKey or SecurityAction.DeleteAccessKey ? $"{random.Next(3):D20}" : "",
        KeySecret = action is SecurityAction.CreateAccessKey ? $"{random.Next():D40}" : "",
        Roles = random.GetItems(["admin", "ops"], random.Next(3)),
        Verifiers = [.. Verifiers.Take(random.Next(3))],
        Acls = [AclSetTests.Draw(random)],
        Quota = new(random.NextInt64(), null, random.Next(2)),
    };

    private ErrorCode Apply(SecurityChange change, long? id = null)
    {
        var index = _snapshot.Version.Value + 1;
        var bytes = MetadataCommandCodec.Encode(new AlterSecurityCommand(id ?? (long)index, change));
        (_snapshot, var result) = SecurityRules.Alter(_snapshot with { Version = new(index) }, (AlterSecurityCommand)MetadataCommandCodec.Decode(bytes, out _)!);
        return result.Error;
    }
}
