using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using RabbitMQ.Client.Exceptions;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class QueueArgumentTests(SharedCluster shared) : AmqpTest(shared)
{
    [Theory]
    [InlineData("expired", "x-message-ttl", 1, null)]
    [InlineData("expired", "x-message-ttl", 600_000, "1")]
    [InlineData("maxlen", "x-max-length", 1, null)]
    [InlineData("rejected", "x-max-length", 9, null)]
    [InlineData("delivery_limit", "x-delivery-limit", 1, null)]
    [Trait("Category", "Sweep")]
    public async Task DeadLetter_ReachesItsExchangeWithTheReason(string reason, string argument, int value, string? expiration)
    {
        await One.DeclareAsync("dead");
        await One.QueueBindAsync("dead", "amq.direct", "k");
        await One.DeclareAsync("q", (argument, value), ("x-dead-letter-exchange", "amq.direct"), ("x-dead-letter-routing-key", "k"));
        await One.SendAsync("q", "a", new() { Expiration = expiration, Headers = Table(("n", 7)) });
        await One.SendAsync("q", "b");
        for (var left = reason switch { "rejected" => 1, "delivery_limit" => 2, _ => 0 }; left > 0; left--)
        {
            await One.BasicRejectAsync((await One.BasicGetAsync("q", false))!.DeliveryTag, requeue: reason != "rejected");
        }

        var letter = await (await Two.ListenAsync("dead")).NextAsync();
        var death = (IDictionary<string, object>)Assert.Single((List<object>)letter.Properties.Headers!["x-death"]!);
        Assert.Equal(("a", "k", 7), (letter.Body, letter.Key, (int)letter.Properties.Headers["n"]!));
        Assert.Equal((reason, "q", 1L), (Text(death["reason"]), Text(death["queue"]), (long)death["count"]));
        Assert.Null(letter.Properties.Expiration);
    }

    [Fact]
    public async Task Priority_IsCappedAndKeepsOrderWithinALevel()
    {
        await One.DeclareAsync("q", ("x-max-priority", 5));
        foreach (var priority in new byte[] { 1, 5, 0, 9 })
        {
            await One.SendAsync("q", $"{priority}", new() { Priority = priority });
        }

        Assert.Equal("5910", await Two.DrainAsync("q"));
    }

    [Fact]
    public async Task RejectPublish_NacksUntilThereIsRoom()
    {
        await One.DeclareAsync("q", ("x-max-length", 2), ("x-overflow", "reject-publish"));
        await One.FillAsync("q", "ab");
        Assert.False((await Assert.ThrowsAsync<PublishException>(() => One.SendAsync("q", "c"))).IsReturn);
        Assert.Equal(2u, await Two.QueuePurgeAsync("q"));
        await One.SendAsync("q", "d");
        Assert.Equal("d", await Two.DrainAsync("q"));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task ExpiresAndAutoDelete_RemoveTheTopics()
    {
        await One.DeclareAsync("idle", ("x-expires", 3000));
        await One.QueueDeclareAsync("auto", false, false, true);
        await Two.ListenAsync("auto");
        await Two.BasicCancelAsync("auto");
        await FailsAsync(404, () => One.QueueDeclarePassiveAsync("auto"));
        await GatewayCluster.UntilAsync(async () => !(await Cluster.Client.Admin.ListTopicsAsync()).Any(topic => topic.Name.Contains(Host, StringComparison.Ordinal)));
    }
}
