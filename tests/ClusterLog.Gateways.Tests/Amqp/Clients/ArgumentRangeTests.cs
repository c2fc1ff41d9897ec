using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Amqp.Topology;
using ClusterLog.Gateways.Tests.Clusters;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using RabbitMQ.Client.Exceptions;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class ArgumentRangeTests(SharedCluster shared) : AmqpTest(shared)
{
    [Fact]
    public async Task HintsAndUnknownArguments_AreAcceptedByEveryMethod()
    {
        var unknown = Table(("team", "billing"), ("x-cancel-on-ha-failover", true), ("x-credit", Table()));
        await One.ExchangeDeclareAsync("x", "fanout", arguments: unknown);
        await One.DeclareAsync("q", ("x-ha-policy", "all"), ("x-quorum-initial-group-size", 5), ("team", "billing"));
        await One.QueueBindAsync("q", "x", "", unknown);
        await One.DeclareAsync("q", ("x-quorum-initial-group-size", 5));
        var received = new TaskCompletionSource<string>();
        var consumer = new AsyncEventingBasicConsumer(One);
        consumer.ReceivedAsync += (_, got) => Task.FromResult(received.TrySetResult(Text(got.Body)));

        await One.BasicConsumeAsync("q", autoAck: true, "", noLocal: true, exclusive: false, unknown, consumer);
        await One.SendAsync("", "a", exchange: "x");

        Assert.Equal("a", await received.Task.WaitAsync(Patience));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task EveryValueThatRabbitMqAccepts_MakesAQueue()
    {
        foreach (var argument in RabbitMqCatalog.OfQueues.Where(static one => one.Class == RabbitMqCatalog.Honored))
        {
            foreach (var value in argument.Valid.Where(value => (argument.Name, value) is not ("x-expires", 1)))
            {
                var arguments = argument.Name == "x-dead-letter-routing-key"
                    ? Table(("x-dead-letter-exchange", ""))
                    : Table(("x-queue-type", argument.QueueType));
                arguments[argument.Name] = value;
                Assert.Equal("q", (await One.QueueDeclareAsync("q", true, false, false, arguments)).QueueName);
                await One.QueueDeleteAsync("q");
            }
        }
    }

    [Fact]
    public async Task QuorumQueue_CountsRedeliveries_AndPrefersHighPriorities()
    {
        await One.DeclareAsync("q", ("x-queue-type", "quorum"));
        await One.SendAsync("q", "a");
        List<object?> counts = [];
        for (var i = 0; i < 3; i++)
        {
            var got = (await One.BasicGetAsync("q", false))!;
            counts.Add(got.BasicProperties.Headers?.FirstOrDefault(static one => one.Key == "x-delivery-count").Value);
            await One.BasicRejectAsync(got.DeliveryTag, requeue: i < 2);
        }

        Assert.Equal([null, 1L, 2L], counts);
        foreach (var priority in new byte[] { 0, 4, 1, 9, 5, 6 })
        {
            await One.SendAsync("q", $"{priority}", new() { Priority = priority });
        }

        var order = await One.DrainAsync("q");
        Assert.Equal("041956", string.Concat(order.OrderBy(static priority => priority > '4')));
        Assert.Equal(2, order[..3].Count(static priority => priority > '4'));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task DefaultDeliveryLimit_AppliesToQuorumQueuesWithoutOne()
    {
        await using var cluster = await GatewayCluster.StartAsync(1, static one => one.Amqp.DefaultDeliveryLimit = 20);
        var factory = new ConnectionFactory { HostName = GatewayCluster.Host, Port = cluster.AmqpPort() };
        await using var connection = await factory.CreateConnectionAsync();
        var channel = await connection.CreateChannelAsync();
        await channel.DeclareAsync("quorum", ("x-queue-type", "quorum"));
        await channel.DeclareAsync("quorum", ("x-queue-type", "quorum"));
        await channel.DeclareAsync("unlimited", ("x-queue-type", "quorum"), ("x-delivery-limit", -1));
        await channel.DeclareAsync("classic");

        var queues = cluster.Brokers[0].Metadata.Snapshot.Subscriptions;
        Assert.Equal((21, 0, 0), (FailuresMax("quorum"), FailuresMax("unlimited"), FailuresMax("classic")));

        int FailuresMax(string queue) => queues[queue].Settings.FailuresMax;
    }

    [Fact]
    public async Task Priority_AboveTheCoresLevels_KeepsItsOrder()
    {
        await One.DeclareAsync("q", ("x-max-priority", 255));
        foreach (var priority in new byte[] { 1, 100, 2, 255, 200 })
        {
            await One.SendAsync("q", $"{priority} ", new() { Priority = priority });
        }

        Assert.Equal("255 200 100 2 1 ", await Two.DrainAsync("q"));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("")]
    public async Task RejectPublishDlx_NacksAndDeadLetters(string kept)
    {
        await One.DeclareAsync("dead");
        await One.DeclareAsync(
            "q", ("x-max-length", kept.Length), ("x-overflow", "reject-publish-dlx"),
            ("x-dead-letter-exchange", ""), ("x-dead-letter-routing-key", "dead"));
        await One.FillAsync("q", kept);

        await Assert.ThrowsAsync<PublishException>(() => One.SendAsync("q", "b", new() { Headers = Table(("n", 7)) }));

        var letter = await (await Two.ListenAsync("dead")).NextAsync();
        var headers = letter.Properties.Headers!;
        Assert.Equal(("b", 7, "maxlen"), (letter.Body, (int)headers["n"]!, Text(headers["x-first-death-reason"])));
        Assert.DoesNotContain(headers.Keys, static name => name.StartsWith("clusterlog.", StringComparison.Ordinal));
        Assert.Equal(kept, await Two.DrainAsync("q"));
    }
}
