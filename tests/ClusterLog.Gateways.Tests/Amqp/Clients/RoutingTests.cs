using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class RoutingTests(SharedCluster shared) : AmqpTest(shared)
{
    [Fact]
    public async Task Exchanges_OfEveryTypeInACycle_DeliverOneCopy()
    {
        await One.DeclareAsync("q");
        await One.ExchangeDeclareAsync("in", "fanout");
        await One.ExchangeBindAsync("in", "amq.topic", "#");
        foreach (var (exchange, key) in new[] { ("amq.direct", "a.b"), ("amq.topic", "a.*"), ("amq.headers", "") })
        {
            await One.ExchangeBindAsync(exchange, "in", "");
            await One.QueueBindAsync("q", exchange, key, Table(("n", 1), ("s", "x")));
        }

        await Two.SendAsync("a.b", "1", exchange: "in");
        await Two.SendAsync("a.c", "2", exchange: "in");
        await Two.SendAsync("z", "3", new() { Headers = Table(("n", 1L), ("s", "x")) }, "in");
        await Two.SendAsync("z", "-", new() { Headers = Table(("n", 1)) }, "in");
        await One.ExchangeUnbindAsync("amq.topic", "in", "");
        await Two.SendAsync("z", "4", new() { Headers = Table(("BCC", new[] { "a.b" })) }, "in");
        Assert.True((await Assert.ThrowsAnyAsync<PublishException>(() => Two.SendAsync("a.c", "-", exchange: "in", mandatory: true))).IsReturn);
        await (await OpenAsync(host: "other")).SendAsync("q", "-");
        Assert.Equal("1234", await One.DrainAsync("q"));
    }

    [Fact]
    public async Task Exchange_DeletedAndDeclaredWithAnAlternate_HasNoOldBindings()
    {
        await One.DeclareAsync("q");
        await One.ExchangeDeclareAsync("x", "direct");
        await One.QueueBindAsync("q", "x", "k");
        await Two.ExchangeDeleteAsync("x");
        await Two.ExchangeDeclareAsync("x", "direct", arguments: Table(("alternate-exchange", "amq.fanout")));
        await One.SendAsync("k", "-", exchange: "x");
        await Two.QueueBindAsync("q", "amq.fanout", "");
        await One.SendAsync("k", "a", exchange: "x");
        Assert.Equal("a", await One.DrainAsync("q"));
    }

    [Fact]
    public async Task ExclusiveQueue_IsLockedAndTakesItsAutoDeleteExchangeAlong()
    {
        var connection = await ConnectAsync();
        var owner = await connection.CreateChannelAsync();
        var name = (await owner.QueueDeclareAsync()).QueueName;
        await owner.ExchangeDeclareAsync("x", "fanout", autoDelete: true);
        await owner.QueueBindAsync(name, "x", "");
        await FailsAsync(405, () => One.BasicGetAsync(name, true));
        await connection.CloseAsync();
        await FailsAsync(404, () => Two.ExchangeDeclarePassiveAsync("x"));
        await GatewayCluster.UntilAsync(async () => !(await Cluster.Client.Admin.Catalog.ListAsync()).Any(entry => entry.Key.Resource.Contains(Host, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task InvalidRequests_GetRabbitMqsCodes()
    {
        await One.DeclareAsync("q");
        await One.ListenAsync("q", exclusive: true);
        (int, Func<IChannel, Task>)[] cases =
        [
            (403, static channel => channel.ListenAsync("q")),
            (403, static channel => channel.DeclareAsync("amq.q")),
            (403, static channel => channel.QueueBindAsync("q", "", "k")),
            (404, static channel => channel.SendAsync("q", "", exchange: "missing")),
            (406, static channel => channel.DeclareAsync("q", ("x-message-ttl", 5))),
            (406, static channel => channel.DeclareAsync("p", ("x-queue-type", "heap"))),
            (406, static channel => channel.DeclareAsync("p", ("x-max-priority", 256))),
            (406, static channel => channel.ExchangeDeclareAsync("x", "x-delayed-message")),
            (406, static channel => channel.SendAsync("q", "", new() { Expiration = "soon" })),
            (406, static channel => channel.SendAsync("q", "", new() { UserId = "admin" })),
            (406, static channel => channel.BasicPublishAsync("", "q", new byte[(16 << 20) + 1]).AsTask()),
            (540, static channel => channel.BasicQosAsync(1, 1, false)),
        ];
        var connection = await ConnectAsync();
        foreach (var (code, call) in cases)
        {
            await FailsAsync(code, async () => await call(await connection.CreateChannelAsync(new(true, true))));
        }
    }
}
