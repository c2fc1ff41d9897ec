using ClusterLog.Gateways.Tests.Amqp.Clusters;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

/// <summary>Unusual bindings get the answers of RabbitMQ 4.2.</summary>
public sealed class BindingTests(SharedCluster shared) : AmqpTest(shared)
{
    [Theory]
    [InlineData("missing", "NOT_FOUND - no exchange 'e' ")]
    [InlineData("", "NOT_FOUND - no previously declared queue")]
    public async Task QueueBind_NothingExists_NamesWhatRabbitMqNames(string queue, string expected)
    {
        await FailsAsync(404, () => One.QueueBindAsync(queue, "e", "key"));

        Assert.StartsWith(expected, One.CloseReason!.ReplyText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task QueueUnbind_ExclusiveQueueOfAnother_FailsOnlyIfTheBindingExists()
    {
        var other = await OpenAsync(broker: 1);
        await One.QueueDeclareAsync("q", durable: false, exclusive: true, autoDelete: false);
        await One.QueueBindAsync("q", "amq.direct", "bound");

        await other.QueueUnbindAsync("q", "amq.direct", "missing");

        await FailsAsync(405, () => other.QueueUnbindAsync("q", "amq.direct", "bound"));
    }

    [Fact]
    public async Task HeadersExchange_ByteArrayHeader_MatchesAStringAlsoAsDeadLetter()
    {
        await One.DeclareAsync("target");
        await One.DeclareAsync("q", ("x-dead-letter-exchange", "amq.match"));
        await One.QueueBindAsync("target", "amq.match", "", Table(("k", "v")));
        var inbox = await One.ListenAsync("target");
        var properties = new BasicProperties { Headers = Table(("k", new BinaryTableValue("v"u8.ToArray()))) };

        await One.SendAsync("", "a", properties, exchange: "amq.match");
        await One.SendAsync("q", "b", properties);
        await One.BasicRejectAsync((await One.BasicGetAsync("q", autoAck: false))!.DeliveryTag, requeue: false);

        Assert.Equal(("a", "b"), ((await inbox.NextAsync()).Body, (await inbox.NextAsync()).Body));
    }
}
