using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Broker.Tests.State.Accounts;
using ClusterLog.Features.Backups;
using ClusterLog.Features.Links;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Tests.State.Metadata;

/// <summary>Stores an entry of every kind, and checks the cross-cutting features against its descriptor.</summary>
public sealed class CatalogKindTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    private const string Name = "a.q";

    private readonly TenantCluster _cluster = new();

    public static TheoryData<string> Kinds => [.. CatalogKinds.All.Select(static kind => kind.Name)];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Entry_IsBackedUpRestoredCopiedAndCounted_AsDeclared(string name)
    {
        var kind = CatalogKinds.All.Single(one => one.Name == name);
        var entry = EntryOf(kind);
        _cluster.Require(
            _cluster.Topic(Name),
            new CreateSubscriptionCommand(Name, Name, _cluster.NextId(), [0], new() { FailuresMax = 0 }));
        var before = Count();
        _cluster.Require(new AlterCatalogCommand(_cluster.NextId(), [CatalogChange.Put(entry)]));
        var isSecret = kind.Secret?.Invoke(entry) == true;

        Assert.Equal(isSecret, BackupSecrets.Remove(_cluster.Snapshot).Snapshot.Catalog.Find(entry.Key) is null);
        Assert.Equal(kind.Restore >= RestoreScope.Topic, IsRestored(entry, newName: Name));

        // This mark comes back only with its exchange.
        var isRestored = kind.Restore != RestoreScope.Never && name != ExchangeDefinition.BoundKind;
        Assert.Equal(isRestored, IsRestored(entry, newName: ""));
        Assert.Equal(kind.Link != LinkScope.None && !isSecret, CatalogKinds.IsCopied(entry));
        if (kind.Link != LinkScope.Related)
        {
            Assert.Equal(kind.Link != LinkScope.None, IsSelected(entry, allRoutes: true));
            Assert.Equal((kind.Link & (LinkScope.Queue | LinkScope.Topic)) != 0, IsSelected(entry, allRoutes: false));
        }

        var added = Count().Plus(before.Negate());
        Assert.Equal(kind.Tenant is TenantCharge.Definition or TenantCharge.Cleanup, added.Definitions == 1);
        Assert.Equal(kind.Tenant is TenantCharge.Working or TenantCharge.Job, added.WorkingBytes > 0);
        Assert.Contains($"'{Name}'", AuditDetails.Of(CatalogChange.Put(entry)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Update_ByAClient_IsRefusedForExactlyTheBrokersKinds()
    {
        await using var client = broker.Cluster.CreateClient();
        foreach (var kind in CatalogKinds.All)
        {
            var entry = EntryOf(kind);
            var refusesPut = await IsReservedAsync(CatalogChange.Put(entry));
            var refusesDelete = await IsReservedAsync(CatalogChange.Delete(entry.Key));
            Assert.Equal(
                (kind.Name, kind.Writers is Writers.Brokers or Writers.BrokersPut, kind.Writers == Writers.Brokers),
                (kind.Name, refusesPut, refusesDelete));
        }

        async Task<bool> IsReservedAsync(CatalogChange change)
        {
            var error = await Record.ExceptionAsync(
                () => client.Admin.Catalog.ChangeAsync([change], TestContext.Current.CancellationToken));
            return error?.Message.Contains("kinds other than", StringComparison.Ordinal) == true;
        }
    }

    private static CatalogEntry EntryOf(CatalogKind kind) => kind switch
    {
        // Only brokers write it, so they do not expect a malformed one.
        { Name: Attachment.Kind } => new Attachment(Name, 1, AttachmentRole.Consumer, 1_000).ToEntry(),
        { Link: LinkScope.Topic } =>
            new(new(kind.Name, AclResourceType.Topic, Name), "{}"u8.ToArray()) { OwnerTopic = Name },
        _ => new(new(kind.Name, AclResourceType.Subscription, Name), "{}"u8.ToArray()) { OwnerSubscription = Name },
    };

    private TenantCensus.Counts Count() => _cluster.Snapshot.Census.Of(_cluster.Security.Tenants.Find("a")!);

    private bool IsRestored(CatalogEntry entry, string newName) =>
        new RestorePlan(1, _cluster.Snapshot, new HashSet<string> { Name }, newName, 0)
            .Pending(TenantCluster.Empty)
            .OfType<AlterCatalogCommand>()
            .Any(command => command.Changes.Any(change => change.Entry.Key == entry.Key));

    private bool IsSelected(CatalogEntry entry, bool allRoutes) =>
        new QueueSelection(_cluster.Snapshot, [Name], allRoutes).Entries.Any(one => one.Key == entry.Key);
}
