using System.Collections.Immutable;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.State.Accounts;

/// <summary>Metadata with the tenants <c>a</c> and <c>b</c>. Commands and states pass through their codecs.</summary>
internal sealed class TenantCluster
{
    /// <summary>The administrator of tenant <c>a</c>.</summary>
    public const string Ann = "ann";

    /// <summary>The administrator of tenant <c>b</c>.</summary>
    public const string Bob = "bob";

    private long _lastId;

    public TenantCluster()
    {
        Require(new AlterTenantCommand(NextId(), Create("a", $"User:{Ann}", "Role:a.admins")));
        Require(new AlterTenantCommand(NextId(), Create("b", $"User:{Bob}")));
    }

    public MetadataSnapshot Snapshot { get; private set; } = Empty;

    public static MetadataSnapshot Empty => MetadataSnapshot.Empty with
    {
        FeatureLevel = FeatureLevel.Tenants,
        Brokers = MetadataSnapshot.Empty.Brokers.Add(1, new BrokerInfo(1, "h", 1, "h:2", "h:3", "v", 1)),
    };

    public SecuritySnapshot Security => Snapshot.Security;

    public TenantUsage Usage => Snapshot.Census.Of(Security.Tenants.Find("a")!).Usage;

    public static TenantChange Create(string name, params string[] administrators) =>
        new(TenantAction.Create, name) { Settings = new() { Administrators = administrators } };

    public static AclEntry Acl(string principal, string topic, bool isDeny = false) =>
        new(principal, AclResourceType.Topic, topic, AclOperation.Read) { IsDeny = isDeny };

    public static SecurityChange Add(params AclEntry[] acls) => new(SecurityAction.AddAcls) { Acls = acls };

    public static SecurityChange Remove(params AclEntry[] acls) => new(SecurityAction.RemoveAcls) { Acls = acls };

    public long NextId() => ++_lastId;

    public CreateTopicCommand Topic(string name, int partitions = 1) =>
        new(name, partitions, 1, NextId(), [.. Enumerable.Repeat(ImmutableArray.Create(1), partitions)]);

    /// <summary>A change by a tenant administrator, or with null by a cluster administrator.</summary>
    public AlterSecurityCommand By(string? administrator, SecurityChange change) =>
        new(NextId(), change) { TenantAdministrator = administrator };

    public void Limit(TenantUpdate limits) =>
        Require(new AlterTenantCommand(NextId(), new(TenantAction.Update, "a") { Settings = limits }));

    public MetadataResult Apply(MetadataCommand command)
    {
        var before = Snapshot with { Version = new(Snapshot.Version.Value + 1) };
        var decoded = MetadataCommandCodec.Decode(MetadataCommandCodec.Encode(command), out _)!;
        var (after, result) = MetadataState.Apply(before, decoded);
        Assert.True(result.IsOk || ReferenceEquals(before, after), "a refused command changed the state");
        Snapshot = MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(after));
        return result;
    }

    public void Require(params MetadataCommand[] commands) =>
        Assert.All(commands, command => Assert.Equal("", Apply(command).Message));

    public bool MayRead(string user, string name, AclResourceType type = AclResourceType.Topic) =>
        Security.Allows(user, "::1", type, name, AclOperation.Read);
}
