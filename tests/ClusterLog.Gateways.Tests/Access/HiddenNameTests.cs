using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using static ClusterLog.Gateways.Tests.Access.AccessCluster;
using static ClusterLog.Gateways.Tests.Access.AccessScene;

namespace ClusterLog.Gateways.Tests.Access;

/// <summary>What a caller sees in place of a name, and that hiding it loses nothing.</summary>
public sealed class HiddenNameTests(AccessCluster cluster) : IClassFixture<AccessCluster>
{
    private const string Hidden = NameFilter.Hidden;

    [Theory]
    [InlineData("Describe Group none", Hidden, Hidden)]
    [InlineData("Describe Topic canary-dead", Hidden, "canary-dead")]
    [InlineData("Describe Cluster *", "canary-topic", "canary-dead")]
    public async Task Subscription_NamesItsTopics_OnlyIfTheyMayBeDescribed(string right, string topic, string dead)
    {
        await using var client = await ConnectAsync("Describe Subscription b-+", right);

        var linked = await client.Admin.DescribeSubscriptionAsync(Linked, Token);
        var work = await client.Admin.DescribeSubscriptionAsync("b-shop-work", Token);

        Assert.Equal((topic, dead), (linked.Topic, linked.DeadLetterTopic));
        Assert.Equal(("b-shop-work", "b-shop-work.dead"), (work.Topic, work.DeadLetterTopic));
    }

    [Fact]
    public async Task Exchange_WithHiddenBindings_ListsNoneOfThemAndIsDeletedWithThem()
    {
        await using var client = await ConnectAsync("Delete Topic b-shop-x");

        var exchange = Assert.Single(await client.Admin.Routes.ListAsync(Token));
        Assert.True(await client.Admin.Routes.DeleteAsync(exchange, Token));

        Assert.Empty(BindingDefinition.From(cluster.Host.Metadata.Snapshot.Catalog, "b-shop-x"));
    }

    [Fact]
    public async Task Catalog_ListedEntry_HidesOtherNamesAndCannotBeWrittenBack()
    {
        await using var client = await ConnectAsync("All Topic b-shop-link-x");

        var entry = Assert.Single(await client.Admin.Catalog.ListAsync(ExchangeDefinition.Kind, Token));
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => client.Admin.Catalog.ChangeAsync([CatalogChange.Put(entry)], Token));

        var alternate = ((ExchangeDefinition)RouteDefinition.Of(entry)!).AlternateExchange;
        Assert.Equal((Hidden, Hidden, ""), (alternate, entry.Writer, entry.WriterHost));
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
    }

    [Fact]
    public async Task MoveTask_CancelledFromAListing_KeepsItsHiddenDestination()
    {
        await using var client = await ConnectAsync("All Subscription b-shop");
        var entry = Assert.Single(await client.Admin.Catalog.ListAsync(StoredRedrive.Kind, Token));
        var listed = StoredRedrive.Of(entry)!;

        var cancelled = entry with { Value = (listed with { State = RedriveState.Cancelling }).Encode() };
        await client.Admin.Catalog.ChangeAsync([CatalogChange.Put(cancelled)], Token);

        var stored = StoredRedrive.Of(cluster.Host.Metadata.Snapshot.Catalog.Find(entry.Key))!;
        Assert.Equal((Hidden, "canary-queue"), (listed.Destination, stored.Destination));
    }

    [Theory]
    [InlineData("amqp.queue", "[")]
    [InlineData("amqp.queue", """{"deadLetterExchange":1}""")]
    [InlineData("amqp.exchange", """{"type":"direct","type":"topic"}""")]
    [InlineData("sqs.queue", """{"Attributes":{"RedrivePolicy":"[1"}}""")]
    public void CatalogFilter_MalformedValue_KeepsIt(string kind, string json)
    {
        var value = System.Text.Encoding.UTF8.GetBytes(json);
        var entry = new CatalogEntry(new(kind, AclResourceType.Subscription, "q"), value);

        Assert.Equal(value, CatalogFilter.Apply(new(static (_, _) => false), User, entry).Value.ToArray());
    }

    [Fact]
    public void HealthReason_WhenEnforcing_NamesNoPartition()
    {
        const string Reason =
            "the only replica of orders/0 was on this broker and is lost: the partition is unavailable";

        Assert.Equal(Reason, MonitoringAccess.HideNames(Reason, AuthorizationMode.Audit));
        Assert.StartsWith(
            "the only replica of a partition was on this broker",
            MonitoringAccess.HideNames(Reason, AuthorizationMode.Enforce),
            StringComparison.Ordinal);
    }

    private async Task<ClusterLogClient> ConnectAsync(params string[] rights)
    {
        await cluster.Scene.RestoreAsync();
        await cluster.GrantAsync(rights);
        return cluster.Gateways.Connect(new() { User = User, Password = Password });
    }
}
