using System.Net;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Routes;

public sealed class RouteAccessTests(SecureCluster secure)
{
    private static CancellationToken Token => GatewayCluster.Cancellation;

    private RouteAdmin Routes => secure.Admin.Routes;

    [Fact]
    public async Task Routes_CreatedTwiceThenDeleted_AreListedInBetween()
    {
        await secure.Admin.Queues.CreateAsync("crud-q", cancellationToken: Token);
        RouteDefinition[] amqp = [new ExchangeDefinition("crud x", "topic"), new BindingDefinition("crud x", "crud-q")];
        RouteDefinition[] sns = [new SnsTopicDefinition("crud"), SnsSubscriptionDefinition.ToQueue("crud", "crud-q")];
        foreach (var route in amqp.Concat(sns).Concat(amqp).Concat(sns))
        {
            await Routes.CreateAsync(route, Token);
        }

        var listed = await ListAsync();
        Assert.Equal([amqp[1], amqp[0]], listed[..2]);
        Assert.Equal([sns[1].Key, sns[0].Key], listed[2..].Select(static route => route.Key));
        await FailsAsync(ErrorCode.CatalogConflict,
            Routes.CreateAsync(new ExchangeDefinition("crud x", "fanout"), Token));
        await FailsAsync(ErrorCode.UnknownTopic, Routes.CreateAsync(new BindingDefinition("crud-no", "crud-q"), Token));
        await FailsAsync(ErrorCode.UnknownSubscription,
            Routes.CreateAsync(new BindingDefinition("crud x", "no"), Token));

        Assert.True(await Routes.DeleteAsync(amqp[0], Token) && await Routes.DeleteAsync(sns[0], Token));
        Assert.False(await Routes.DeleteAsync(amqp[1], Token));
        Assert.Empty(await ListAsync());

        async Task<List<RouteDefinition>> ListAsync() =>
            [.. (await Routes.ListAsync(Token))
                .Where(static one => one.Key.Resource.Contains("crud", StringComparison.Ordinal))];
    }

    [Fact]
    public async Task Catalog_WithoutWriteOnTheDestination_DeniesEveryWayToIt()
    {
        await using var tenant = secure.Cluster.Connect(await secure.CreateUserAsync("rta"));
        await secure.Admin.Queues.CreateAsync("payroll", cancellationToken: Token);
        await secure.Admin.Queues.CreateAsync("rta-q", cancellationToken: Token);
        await secure.Admin.CreateSubscriptionAsync("rta-alias", "payroll", cancellationToken: Token);
        await GrantAsync("rta", "sns.shared", AclOperation.Read, AclOperation.Alter);
        await secure.Admin.Security.AddAclsAsync(
            [new("User:rta", AclResourceType.Subscription, "payroll", AclOperation.Create),
            new("User:rta", AclResourceType.Subscription, "payroll", AclOperation.Describe)], Token);
        RouteDefinition[] others =
        [
            new ExchangeDefinition("rta-x", "fanout"), new ExchangeDefinition("guarded", "fanout"),
            new SnsTopicDefinition("shared"),
            new BindingDefinition("rta-x", "payroll") { RoutingKey = "k" },
            SnsSubscriptionDefinition.ToQueue("shared", "payroll"),
        ];
        foreach (var route in others)
        {
            await Routes.CreateAsync(route, Token);
        }

        var own = SnsSubscriptionDefinition.ToQueue("shared", "rta-q");
        CatalogChange[] denied =
        [
            Put(new BindingDefinition("rta-x", "payroll")),
            Put(new BindingDefinition("rta-x", "rta-alias")),
            Put(new BindingDefinition("rta-x", "guarded") { ToExchange = true }),
            Put(new ExchangeDefinition("rta-y", "direct") { AlternateExchange = "guarded" }),
            Put(SnsSubscriptionDefinition.ToQueue("shared", "absent")),
            Put(SnsSubscriptionDefinition.ToQueue("shared", "rta-alias")),
            Put(With(own, "RedrivePolicy", """{"deadLetterTargetArn":"arn:aws:sqs:r:0:payroll"}""")),
            CatalogChange.Put(own.ToEntry() with { Key = others[4].Key }),
            CatalogChange.Delete(others[2].Key), CatalogChange.Delete(others[3].Key),
            CatalogChange.Delete(others[4].Key),
            PutOnQueue("amqp.queue", "rta-q", """{"deadLetterExchange":"guarded"}"""u8),
            PutOnQueue("amqp.queue", "payroll", """{"messageTtl":1}"""u8),
        ];
        foreach (var change in denied)
        {
            await FailsAsync(ErrorCode.AccessDenied, tenant.Admin.Catalog.ChangeAsync([change], Token));
        }

        var binding = new BindingDefinition("rta-x", "rta-q").ToEntry();
        CatalogChange[] invalid =
        [
            Put(new ExchangeDefinition("rta-y", "x-unknown")),
            Put(With(own, "FilterPolicy", """{"a":"not an array"}""")),
            CatalogChange.Put(binding with { Value = "{}"u8.ToArray() }),
            CatalogChange.Put(binding with { OwnerSubscription = "" }),
            CatalogChange.Put(binding with { Key = new BindingDefinition("rta-x", "later").Key }),
            CatalogChange.Put(own.ToEntry() with { Key = SnsSubscriptionDefinition.ToQueue("shared", "later").Key }),
        ];
        foreach (var change in invalid)
        {
            await FailsAsync(ErrorCode.InvalidArgument, tenant.Admin.Catalog.ChangeAsync([change], Token));
        }

        await tenant.Admin.Routes.CreateAsync(own, Token);
        var toDefault = new ExchangeDefinition("rta-z", "direct") { AlternateExchange = "" };
        await tenant.Admin.Routes.CreateAsync(toDefault, Token);
        Assert.True(await tenant.Admin.Routes.DeleteAsync(own, Token));
        Assert.True(await tenant.Admin.Routes.DeleteAsync(others[0], Token));
    }

    [Fact]
    public async Task Produce_WithWriteOnAnExchangeOnly_PassesOnlyThroughTheRoutingClient()
    {
        var credentials = await secure.CreateUserAsync("rtb");
        await secure.Admin.Queues.CreateAsync("bound", cancellationToken: Token);
        await secure.Admin.Queues.CreateAsync("unbound", cancellationToken: Token);
        await Routes.CreateAsync(new ExchangeDefinition("rtb-x", "fanout"), Token);
        await Routes.CreateAsync(new BindingDefinition("rtb-x", "bound"), Token);
        var callers = secure.Cluster.Services[0].GetRequiredService<Callers>();
        using var lease = await callers.RentAsync(
            await callers.LogInAsync(IPAddress.Loopback, credentials.User, "password", Token), Token);
        var record = new ProducerRecord("bound", "x"u8.ToArray());

        await lease.Routing.Producer.ProduceAsync(record, Token);

        await FailsAsync(ErrorCode.AccessDenied, lease.Producer.ProduceAsync(record, Token));
        var stray = new ProducerRecord("unbound", "x"u8.ToArray());
        await FailsAsync(ErrorCode.AccessDenied, lease.Routing.Producer.ProduceAsync(stray, Token));
        var request = record with { Headers = [RecordHeader.Text(ReplyNames.TopicHeader, "bound")] };
        await FailsAsync(ErrorCode.AccessDenied, lease.Routing.Producer.ProduceAsync(request, Token));
        Assert.Equal(1, (await secure.Admin.Queues.CountAsync("bound", Token)).Ready);
    }

    [Fact]
    public async Task Catalog_EntryWithAMarkFromTheClient_StoresNone()
    {
        var entry = new CatalogEntry(new("rtc.note", AclResourceType.Topic, "t"), default) { CheckedTargets = 1 };

        await secure.Admin.Catalog.ChangeAsync([CatalogChange.Put(entry)], Token);

        Assert.Equal(0, Assert.Single(await secure.Admin.Catalog.ListAsync("rtc.note", Token)).CheckedTargets);
    }

    private static CatalogChange Put(RouteDefinition route) => CatalogChange.Put(route.ToEntry());

    private static CatalogChange PutOnQueue(string kind, string queue, ReadOnlySpan<byte> value) =>
        CatalogChange.Put(new(new(kind, AclResourceType.Subscription, queue), value.ToArray()), CatalogChange.Absent);

    private static SnsSubscriptionDefinition With(SnsSubscriptionDefinition subscription, string name, string value) =>
        subscription with { Attributes = new Dictionary<string, string> { [name] = value } };

    private static async Task FailsAsync(ErrorCode code, Task call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<ClusterLogException>(() => call)).Code);

    private Task GrantAsync(string user, string topic, params AclOperation[] operations) =>
        secure.Admin.Security.AddAclsAsync(
            operations.Select(one => new AclEntry($"User:{user}", AclResourceType.Topic, topic, one)), Token);
}
