using System.Security.Cryptography.X509Certificates;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using Microsoft.Extensions.DependencyInjection;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class SecurityTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task User_OverTls_IsConfinedToItsVirtualHostUntilDeleted()
    {
        await using var cluster = await GatewayCluster.StartAsync(1, isSecure: true);
        var security = cluster.Client.Admin.Security;
        await security.CreateUserAsync("ann", "password");
        await security.AddAclsAsync(new[] { AclResourceType.Topic, AclResourceType.Subscription }
            .Select(static type => new AclEntry("User:ann", type, "shop._.", AclOperation.All) { IsPrefix = true }));
        var refused = await Assert.ThrowsAsync<BrokerUnreachableException>(() => ConnectAsync(cluster, "shop", "wrong"));
        Assert.IsType<AuthenticationFailureException>(refused.InnerException);

        await using var own = await ConnectAsync(cluster, "shop", "password");
        var channel = await own.CreateChannelAsync(new(true, true));
        await channel.DeclareAsync("dead");
        await channel.QueueBindAsync("dead", "amq.fanout", "");
        await channel.DeclareAsync("q", ("x-dead-letter-exchange", "amq.fanout"));
        await channel.SendAsync("q", "a", new() { UserId = "ann" });
        await channel.BasicRejectAsync((await channel.BasicGetAsync("q", false))!.DeliveryTag, false);
        Assert.Equal("a", (await (await channel.ListenAsync("dead")).NextAsync()).Body);

        await cluster.Client.Admin.Queues.CreateAsync("q");
        await using var foreign = await ConnectAsync(cluster, "/", "password");
        foreach (var call in new Func<IChannel, Task>[]
        {
            static one => one.SendAsync("q", ""), static one => one.SendAsync("", "", exchange: "amq.topic"), static one => one.ListenAsync("q"),
            static one => one.QueueDeclarePassiveAsync("missing"), static one => one.QueueDeleteAsync("q"), static one => one.ExchangeDeclareAsync("x", "topic"),
        })
        {
            await FailsAsync(403, async () => await call(await foreign.CreateChannelAsync(new(true, true))));
        }

        await cluster.Client.Admin.Queues.CreateAsync(new QueueName("dead q"));
        var named = await foreign.CreateChannelAsync(new(true, true));
        await FailsAsync(403, () => named.SendAsync("dead q", ""));
        Assert.Contains("'dead q' in vhost '/'", named.CloseReason!.ReplyText, StringComparison.Ordinal);

        await security.DeleteUserAsync("ann");
        await GatewayCluster.UntilAsync(() => Task.FromResult(!own.IsOpen && !foreign.IsOpen));
        Assert.Equal(320, foreign.CloseReason!.ReplyCode);
    }

    [Fact]
    public async Task Publisher_WithWriteOnTheExchangeOnly_ReachesOnlyQueuesBehindAuthorizedRoutes()
    {
        await using var cluster = await GatewayCluster.StartAsync(1, isSecure: true);
        var admin = cluster.Client.Admin;
        await admin.Security.CreateUserAsync("ann", "password");
        await admin.Security.AddAclsAsync([new("User:ann", AclResourceType.Topic, "events", AclOperation.Write)]);
        await admin.Queues.CreateAsync("billing");
        await admin.Queues.CreateAsync("payroll");
        RouteDefinition[] routes =
        [
            new ExchangeDefinition("events", "direct") { AlternateExchange = "" },
            new BindingDefinition("events", "amq.fanout") { RoutingKey = "bill", ToExchange = true },
            new BindingDefinition("amq.fanout", "billing"),
            new BindingDefinition("events", "payroll") { RoutingKey = "pay" },
        ];
        foreach (var route in routes)
        {
            await admin.Routes.CreateAsync(route);
        }

        // Version 0.2.0 let Ann write this without a right on the queue.
        var forged = new BindingDefinition("events", "payroll") { RoutingKey = "bill" };
        var put = CatalogChange.Put(forged.ToEntry() with { Writer = "ann" });
        await cluster.Brokers[0].MetadataService.CommitAsync(new AlterCatalogCommand(1, [put]), Patience, default);
        await using var connection = await ConnectAsync(cluster, "/", "password");
        var channel = await connection.CreateChannelAsync(new(true, true));

        await channel.SendAsync("pay", "x", exchange: "events");
        await channel.SendAsync("bill", "x", exchange: "events");
        var refused = await connection.CreateChannelAsync(new(true, true));
        await FailsAsync(403, () => refused.SendAsync("payroll", "x", exchange: "events"));

        Assert.Equal((1, 1), (await CountAsync("billing"), await CountAsync("payroll")));
        var metrics = cluster.Services[0].GetRequiredService<GatewayAccess>().Services.Exporter!.Scrape();
        Assert.Matches("""clusterlog_broker_route_copies_dropped_total\{.*reason="unauthorized".*\} 2\b""", metrics);
        var marked = Assert.Single(await admin.Routes.ListAsync(), static route => route.NeedsRepair);
        Assert.Equal(forged.Key, marked.Key);
        await admin.Routes.CreateAsync(marked);
        Assert.DoesNotContain(await admin.Routes.ListAsync(), static route => route.NeedsRepair);
        await channel.SendAsync("bill", "x", exchange: "events");
        Assert.Equal((2, 2), (await CountAsync("billing"), await CountAsync("payroll")));
        await FailsAsync(403, () => channel.SendAsync("billing", "x"));

        async Task<long> CountAsync(string queue) => (await admin.Queues.CountAsync(queue)).Ready;
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task RejectPublishDlx_NeedsNoRightBeyondThePublish()
    {
        await using var cluster = await GatewayCluster.StartAsync(1, isSecure: true);
        var security = cluster.Client.Admin.Security;
        await security.CreateUserAsync("ann", "password");
        await security.CreateUserAsync("bob", "password");
        await security.AddAclsAsync(
        [
            new("User:bob", AclResourceType.Topic, "shop._.", AclOperation.All) { IsPrefix = true },
            new("User:bob", AclResourceType.Subscription, "shop._.", AclOperation.All) { IsPrefix = true },
            new("User:ann", AclResourceType.Topic, "shop._.events", AclOperation.Write),
            new("User:ann", AclResourceType.Topic, "shop._.q", AclOperation.Write),
        ]);
        await using var bob = await ConnectAsync(cluster, "shop", "password", "bob");
        var owner = await bob.CreateChannelAsync();
        await owner.DeclareAsync("dead");
        await owner.ExchangeDeclareAsync("events", "fanout");
        foreach (var queue in new[] { "q", "bound" })
        {
            await owner.DeclareAsync(
                queue, ("x-max-length", 0), ("x-overflow", "reject-publish-dlx"),
                ("x-dead-letter-exchange", ""), ("x-dead-letter-routing-key", "dead"));
        }

        await owner.QueueBindAsync("bound", "events", "");
        var letters = await owner.ListenAsync("dead");
        await using var ann = await ConnectAsync(cluster, "shop", "password");
        var publisher = await ann.CreateChannelAsync(new(true, true));

        await Assert.ThrowsAsync<PublishException>(() => publisher.SendAsync("q", "direct"));
        Assert.Equal("direct", (await letters.NextAsync()).Body);
        await Assert.ThrowsAsync<PublishException>(() => publisher.SendAsync("", "routed", exchange: "events"));
        Assert.Equal("routed", (await letters.NextAsync()).Body);
    }

    private static Task<IConnection> ConnectAsync(
        GatewayCluster cluster, string host, string password, string user = "ann") => new ConnectionFactory
    {
        Uri = new($"amqp://{user}:{password}@{GatewayCluster.Host}:{cluster.AmqpPort()}"),
        VirtualHost = host,
        AutomaticRecoveryEnabled = false,
        Ssl = new(GatewayCluster.Host, enabled: true)
        {
            CertificateValidationCallback = (_, certificate, chain, _) =>
            {
                chain!.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
                chain.ChainPolicy.CustomTrustStore.ImportFromPemFile(cluster.CaFile!);
                return chain.Build((X509Certificate2)certificate!);
            },
        },
    }.CreateConnectionAsync();
}
