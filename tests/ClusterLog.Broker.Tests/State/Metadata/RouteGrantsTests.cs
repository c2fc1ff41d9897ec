using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class RouteGrantsTests
{
    /// <summary>Routes as version 0.2.0 stored them. Only Ann has Write on their destinations.</summary>
    private static readonly MetadataSnapshot Old = new()
    {
        Version = new LogIndex(9),
        FeatureLevel = FeatureLevel.Resilience,
        Security = new() { Acls = new([new("User:ann", AclResourceType.Topic, "*", AclOperation.Write)]) },
        Catalog = new (string Writer, RouteDefinition Route)[]
        {
            ("ann", new BindingDefinition("inner", "payroll")),
            ("ann", new BindingDefinition("outer", "inner") { ToExchange = true }),
            ("ann", new BindingDefinition("inner", "outer") { ToExchange = true }),
            ("ann", new ExchangeDefinition("fallback", "direct") { AlternateExchange = "outer" }),
            ("ann", SnsSubscriptionDefinition.ToQueue("sales", "payroll")),
            ("ann", new BindingDefinition("other", "payroll") { ToExchange = true }),
            ("eve", new BindingDefinition("eve1", "payroll")),
            ("eve", new BindingDefinition("eve2", "inner") { ToExchange = true }),
            ("eve", new ExchangeDefinition("eve3", "direct") { AlternateExchange = "inner" }),
            ("eve", SnsSubscriptionDefinition.ToQueue("eve4", "payroll")),
        }.Aggregate(
            CatalogSnapshot.Empty,
            static (all, one) => all.With(one.Route.ToEntry() with { Writer = one.Writer, Version = 5 })),
    };

    private static readonly string[] Granted = ["fallback", "inner", "outer", "sns.sales"];

    [Fact]
    public void SourcesOf_UnmarkedRoutes_FollowsOnlyThoseWhoseWriterHasTheRight()
    {
        var namesake = new UserAccount("ann", [], [], 7) { CreatedVersion = 7 };

        Assert.Equal(Granted, SourcesOfPayroll(Old));
        Assert.Empty(SourcesOfPayroll(Old with { Security = SecuritySnapshot.Empty }));
        Assert.Empty(SourcesOfPayroll(
            Old with { Security = Old.Security with { Users = Old.Security.Users.Add("ann", namesake) } }));
    }

    [Fact]
    public void Migrate_ThenTheWriterLosesItsRights_KeepsItsRoutesAlsoInACommand()
    {
        var migrated = RouteGrants.Migrate(Old) with { Security = SecuritySnapshot.Empty };
        var restore =
            new AlterCatalogCommand(1, [.. migrated.Catalog.Entries.Select(static one => CatalogChange.Put(one))]);

        var decoded = (AlterCatalogCommand)MetadataCommandCodec.Decode(MetadataCommandCodec.Encode(restore), out _)!;
        var restored = decoded.Changes.Aggregate(CatalogSnapshot.Empty, static (all, change) => all.With(change.Entry));

        Assert.Equal(Granted, SourcesOfPayroll(migrated with { Catalog = restored }));
        Assert.Equal(Old.Catalog.SizeBytes, restored.SizeBytes);
        Assert.Equal(FeatureLevel.QueueModel, FeatureGate.Needed(restore).Level);
    }

    private static IEnumerable<string> SourcesOfPayroll(MetadataSnapshot snapshot) =>
        RouteGrants.Of(snapshot).SourcesOf("payroll").Order(StringComparer.Ordinal);
}
