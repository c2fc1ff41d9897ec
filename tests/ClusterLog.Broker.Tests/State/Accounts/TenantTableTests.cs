using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Features.Backups;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.Tests.State.Accounts.TenantCluster;

namespace ClusterLog.Broker.Tests.State.Accounts;

public sealed class TenantTableTests
{
    private readonly TenantCluster _cluster = new();

    [Fact]
    public void Of_RandomNames_FindsWhatALinearSearchFinds() => Assert.All(Enumerable.Range(0, 50), static seed =>
    {
        var random = new Random(seed);
        var table = Enumerable.Range(0, 20).Select(i => new Tenant($"t{i}", Draw(3) + "."))
            .Aggregate(TenantTable.Empty, static (all, one) => all.FindOverlap(one) is null ? all.With(one) : all);
        foreach (var name in Enumerable.Range(0, 100).Select(_ => Draw(6)))
        {
            var expected = table.All.SingleOrDefault(one => name.StartsWith(one.Prefix, StringComparison.Ordinal));
            Assert.Same(expected, table.Of(name));
        }

        string Draw(int lengthMax) => new(random.GetItems<char>("aB-.", random.Next(lengthMax + 1)));
    });

    [Theory]
    [InlineData("a.orders", "/", true)]
    [InlineData("a.has spaces", "/", true)]
    [InlineData("has spaces", "a", true)]
    [InlineData("orders", "a.prod", true)]
    [InlineData("sns.a.events", "/", true)]
    [InlineData("a", "/", false)]
    [InlineData("a/orders", "/", false)]
    [InlineData("a.orders", "/a", false)]
    [InlineData("a.orders", "ab", false)]
    public void Of_QueueInAVirtualHost_GoesByItsStoredName(string queue, string host, bool belongs) =>
        Assert.Equal(belongs ? "a" : null, _cluster.Security.Tenants.Of(QueueNames.Of(queue, host))?.Name);

    [Theory]
    [InlineData("", "")]
    [InlineData("a.b", "")]
    [InlineData("sns", "")]
    [InlineData("amq", "")]
    [InlineData("t", "__")]
    [InlineData("t", "replies")]
    [InlineData("t", "adm")]
    [InlineData("t", "*")]
    [InlineData("t", ".")]
    [InlineData("t", "sns.t.")]
    public void Check_BadNameOrPrefix_IsRefused(string name, string prefix) =>
        Assert.NotNull(TenantValidation.Check(Create(name) with { Prefix = prefix }));

    [Theory]
    [InlineData("ann")]
    [InlineData("User:*")]
    [InlineData("User:ANONYMOUS")]
    [InlineData("Role:admin")]
    [InlineData("Role:*")]
    public void Check_BadAdministrator_IsRefused(string principal) =>
        Assert.NotNull(TenantValidation.Check(Create("t", principal)));

    [Fact]
    public void Check_Settings_RefusesNegativeLimitsAndANewPrefix()
    {
        var update = new TenantChange(TenantAction.Update, "t");
        Assert.Null(TenantValidation.Check(Create("t", "User:ann", "Role:ops") with { Prefix = "t-" }));
        Assert.Null(TenantValidation.Check(update with { Settings = new() { Partitions = 0 } }));
        Assert.NotNull(TenantValidation.Check(update with { Settings = new() { Partitions = -1 } }));
        Assert.NotNull(TenantValidation.Check(update with { Prefix = "t-" }));
        Assert.NotNull(TenantValidation.Check(Create("t", [.. Enumerable.Range(0, 33).Select(i => $"User:{i}")])));
    }

    [Fact]
    public void Alter_ConflictingChanges_AreRefused()
    {
        Assert.Equal(ErrorCode.TenantAlreadyExists, Alter(Create("a")));
        Assert.Equal(ErrorCode.InvalidArgument, Alter(Create("c") with { Prefix = "a.c." }));
        Assert.Equal(ErrorCode.None, Alter(Create("d") with { Prefix = "d-x-" }));
        Assert.Equal(ErrorCode.InvalidArgument, Alter(Create("e") with { Prefix = "d-" }));
        Assert.Equal(ErrorCode.UnknownTenant, Alter(new(TenantAction.Update, "c")));
        Assert.Equal(ErrorCode.UnknownTenant, Alter(new(TenantAction.Delete, "c")));
    }

    [Fact]
    public void Alter_BeyondTheMaximumOfTenants_IsRefused()
    {
        var tenants = new TenantTable(Enumerable.Range(1, 499).Select(static i => new Tenant($"t{i}", $"t{i}.")));
        var nearlyFull = Empty with { Security = new() { Tenants = tenants } };

        var (full, last) = MetadataState.Apply(nearlyFull, new AlterTenantCommand(1, Create("a")));
        var refused = MetadataState.Apply(full, new AlterTenantCommand(2, Create("b"))).Result;

        Assert.Equal(("", "A cluster has at most 500 tenants."), (last.Message, refused.Message));
    }

    [Fact]
    public void Alter_UpdateThenDelayedRetry_KeepsOtherSettingsAndTheLaterValue()
    {
        var first = new AlterTenantCommand(
            _cluster.NextId(), new(TenantAction.Update, "a") { Settings = new() { StoredBytes = 7, Partitions = 1 } });
        _cluster.Require(first);
        _cluster.Limit(new() { Partitions = 2 });
        _cluster.Require(first);

        var tenant = _cluster.Security.Tenants.Find("a")!;
        Assert.Equal(new TenantLimits(7, 2), tenant.Limits);
        Assert.Equal(["Role:a.admins", "User:ann"], tenant.Administrators);
    }

    [Fact]
    public void Alter_Delete_KeepsResourcesAndEndsTheAdministratorsRights()
    {
        _cluster.Require(_cluster.Topic("a.t"), _cluster.By(Ann, Add(Acl("User:a.app", "a.t"))));

        Assert.Equal(ErrorCode.None, Alter(new(TenantAction.Delete, "a")));

        Assert.True(_cluster.Snapshot.Topics.ContainsKey("a.t") && _cluster.MayRead("a.app", "a.t"));
        Assert.False(_cluster.MayRead(Ann, "a.t"));
    }

    [Fact]
    public void FinishRestore_WithTenants_RestoresThoseThatFit()
    {
        var (own, others) = (Acl("User:a.x", "a.t", isDeny: true), Acl("User:a.y", "a.t", isDeny: true));
        _cluster.Limit(new() { Definitions = 2 });
        _cluster.Require(_cluster.By(Ann, Add(own)), _cluster.By(null, Add(others)));
        var overlapping = new AlterTenantCommand(1, Create("c") with { Prefix = "b.c." });
        var target = MetadataState.Apply(Empty, overlapping).Snapshot;
        var plan = new RestorePlan(1, _cluster.Snapshot, new HashSet<string>(), "", 0);

        var finish = MetadataCommandCodec.Decode(MetadataCommandCodec.Encode(plan.Finish), out _)!;
        var restored = MetadataState.Apply(target, finish).Snapshot.Security;

        Assert.Equal(["a", "c"], restored.Tenants.All.Select(static tenant => tenant.Name));
        Assert.Equal(2, restored.Tenants.Find("a")!.Limits.Definitions);
        Assert.Equal(own, Assert.Single(restored.DelegatedAcls));
        Assert.Contains(
            "Tenant 'b' is not restored: its name or prefix is in use.", new RestoreOmissions(plan, target).All());
    }

    [Fact]
    public void Commands_AboutTenants_NeedTheirLevelAndSurviveMutation()
    {
        var random = new Random(48);
        MetadataCommand[] commands =
        [
            new AlterTenantCommand(1, Create("c", "User:x")),
            _cluster.By(Ann, Add(Acl("User:x", "a.t"))),
            _cluster.Topic("a.t") with { IgnoresTenantLimits = true },
            new FinishRestoreCommand(1, _cluster.Security),
        ];
        foreach (var command in commands)
        {
            var bytes = MetadataCommandCodec.Encode(command).ToArray();
            Assert.Equal(FeatureLevel.Tenants, FeatureGate.Needed(command).Level);
            Assert.Equal(bytes, MetadataCommandCodec.Encode(MetadataCommandCodec.Decode(bytes, out _)!).ToArray());
            for (var i = 0; i < 500; i++)
            {
                var mutated = bytes[..(i % 4 == 0 ? random.Next(1, bytes.Length) : bytes.Length)];
                mutated[random.Next(mutated.Length)] = (byte)random.Next(256);
                var decoded = MetadataCommandCodec.Decode(mutated, out var error);
                Assert.True(decoded is not null || error is not null, Convert.ToHexString(mutated));
            }
        }

        Assert.Null(MetadataCommandCodec.Decode(new byte[] { 0x92, 125, 0x92, 125, 0x92, 4, 1 }, out _));
    }

    private ErrorCode Alter(TenantChange change) =>
        _cluster.Apply(new AlterTenantCommand(_cluster.NextId(), change)).Error;
}
