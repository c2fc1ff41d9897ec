using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Security;
using static ClusterLog.Broker.Tests.State.Accounts.TenantCluster;

namespace ClusterLog.Broker.Tests.State.Accounts;

public sealed class TenantLimitTests
{
    private readonly TenantCluster _cluster = new();

    [Fact]
    public void Apply_BeyondThePartitionLimit_IsRefusedWhileTheNeighbourWorks()
    {
        _cluster.Limit(new() { Partitions = 3 });
        var first = _cluster.Topic("a.one", 2);
        _cluster.Require(first);

        Assert.Equal(
            "Tenant 'a' uses 2 of its 3 partitions, and this needs 2 more. Delete topics or queues, or ask a cluster "
            + "administrator to raise the limit.",
            _cluster.Apply(_cluster.Topic("a.two", 2)).Message);
        _cluster.Require(new AddPartitionsCommand("a.one", 3, [[1]]), first, _cluster.Topic("b.one", 9));
        Refuse(new AddPartitionsCommand("a.one", 4, [[1]]), Queue("a.q"), _cluster.Topic("sns.a.events.dead"));
    }

    [Fact]
    public void Apply_AtTheDefinitionLimit_RefusesEveryKindWhileTheNeighbourWorks()
    {
        _cluster.Require(Definitions("a"));
        Assert.Equal(new TenantUsage(null, Partitions: 2, Definitions: 9), _cluster.Usage);
        _cluster.Limit(new() { Definitions = 9 });

        Refuse(
            _cluster.Topic("a.t2"),
            Subscription("a.s2", "a.t"),
            Pattern("a.p2"),
            Queue("a.q2"),
            Put("a.x2", bytes: 1),
            Put("a.x", bytes: 1_024),
            _cluster.By(null, new(SecurityAction.CreateUser, "a.u2")),
            _cluster.By(Ann, new(SecurityAction.CreateAccessKey, "a.u") { KeyId = "2", KeySecret = "s" }),
            _cluster.By(Ann, Add(Acl("User:x", "a.t2"))));
        _cluster.Require(Definitions("b"));
    }

    [Fact]
    public void Apply_AboveALoweredLimit_KeepsEverythingAndAllowsWhatAddsNothing()
    {
        _cluster.Require(Definitions("a"));
        _cluster.Limit(new() { Partitions = 1, Definitions = 1 });
        Assert.Equal(9, _cluster.Usage.Definitions);

        _cluster.Require(
            Put("a.x", bytes: 500),
            new AlterSubscriptionCommand("a.s", SettingChanges.OfSubscription("ttl=1s")),
            _cluster.By(Ann, new(SecurityAction.SetPassword, "a.u")),
            _cluster.By(Ann, new(SecurityAction.DeleteUser, "a.u")),
            _cluster.By(Ann, Remove(Acl("User:x", "a.t"))),
            new AlterCatalogCommand(_cluster.NextId(), [CatalogChange.Delete(new("k", AclResourceType.Topic, "a.x"))]),
            new DeleteSubscriptionCommand("a.p"),
            new DeleteQueueCommand("a.q", default, IfIdle: false),
            new DeleteTopicCommand("a.t"));

        Assert.Equal(new TenantUsage(null, 0, 0), _cluster.Usage);
        _cluster.Require(_cluster.Topic("a.t"));
    }

    [Fact]
    public void Apply_ConsumersAndRedrives_HaveTheirOwnAllowance()
    {
        _cluster.Require(Queue("a.q"));
        _cluster.Limit(new() { Definitions = 2 });
        var job = new CatalogEntry(StoredRedrive.KeyOf("a.q", 1), "{}"u8.ToArray());
        _cluster.Require(Put(job), Attach(1, AttachmentRole.Consumer));
        _cluster.Require([.. Enumerable.Range(0, 63).Select(i => Subscription($"a.{i}.redrive", "a.q"))]);

        var refused = Enumerable.Range(2, 20).Select(id => _cluster.Apply(Attach(id, AttachmentRole.Consumer)))
            .First(static result => !result.IsOk);

        Assert.Contains("of its 65536 bytes of definitions for consumers", refused.Message, StringComparison.Ordinal);
        Assert.Equal(2, _cluster.Usage.Definitions);
        _cluster.Require(Put(job with { Value = new byte[500] }), Attach(1, AttachmentRole.None));
        Refuse(Put(job with { Value = new byte[30_000] }));

        static AttachQueueCommand Attach(long id, AttachmentRole role) =>
            new(default, new Attachment("a.q", id, role, 1_000).ToEntry());
    }

    [Fact]
    public void Apply_CommandsOfARestore_IgnoreTheLimits()
    {
        _cluster.Limit(new() { Partitions = 1, Definitions = 1 });

        _cluster.Require([.. Definitions("a").Select(static one => one with { IgnoresTenantLimits = true })]);

        Assert.Equal(9, _cluster.Usage.Definitions);
    }

    private MetadataCommand[] Definitions(string tenant) =>
    [
        _cluster.Topic($"{tenant}.t"),
        Subscription($"{tenant}.s", $"{tenant}.t"),
        Pattern($"{tenant}.p"),
        Queue($"{tenant}.q"),
        Put($"{tenant}.x", bytes: 1),
        _cluster.By(null, new(SecurityAction.CreateUser, $"{tenant}.u")),
        _cluster.By(null, new(SecurityAction.CreateAccessKey, $"{tenant}.u") { KeyId = tenant, KeySecret = "s" }),
        _cluster.By(null, Add(Acl("User:x", $"{tenant}.t"))),
    ];

    private CreateSubscriptionCommand Subscription(string name, string topic) =>
        new(name, topic, _cluster.NextId(), [], new() { FailuresMax = 0 });

    private CreatePatternSubscriptionCommand Pattern(string name) =>
        new(name, name + ".*", _cluster.NextId(), SubscriptionInfo.NoStarts, new() { FailuresMax = 0 });

    private CreateQueueCommand Queue(string name) => new(_cluster.Topic(name), Subscription(name, name), []);

    private AlterCatalogCommand Put(string resource, int bytes) =>
        Put(new(new("k", AclResourceType.Topic, resource), new byte[bytes]));

    private AlterCatalogCommand Put(CatalogEntry entry) => new(_cluster.NextId(), [CatalogChange.Put(entry)]);

    private void Refuse(params MetadataCommand[] commands) =>
        Assert.All(commands, command => Assert.Equal(ErrorCode.TenantLimitExceeded, _cluster.Apply(command).Error));
}
