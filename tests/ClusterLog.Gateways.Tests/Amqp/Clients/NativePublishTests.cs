using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Protocol;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class NativePublishTests(SharedCluster shared) : AmqpTest(shared)
{
    private ExchangeMessage Message => new("amq.topic", "m"u8.ToArray()) { VirtualHost = Host, RoutingKey = "a.b" };

    private RoutePublisher Routes => Cluster.Client.Routes;

    [Fact]
    public async Task Publish_LargeBodies_HaveTheLimitOfAmqp()
    {
        await BindAsync("q");

        Assert.Equal(ErrorCode.RecordTooLarge, await FailureOfAsync(Message with { Body = new byte[20 << 20] }));
        await Routes.PublishAsync(Message with { Body = new byte[16 << 20] });

        Assert.Equal(1u, await Two.MessageCountAsync("q"));
    }

    [Fact]
    public async Task Publish_ThroughABinding_ArrivesAsAnAmqpMessage_AlsoInARecreatedQueue()
    {
        var message = Message with { Headers = new() { ["size"] = 7 } };
        message.Properties["priority"] = "3";
        for (var round = 0; round < 2; round++)
        {
            Assert.False((await Routes.PublishAsync(message)).IsRouted);
            await BindAsync("q");

            Assert.True((await Routes.PublishAsync(message)).IsRouted);

            var got = (await Two.BasicGetAsync("q", autoAck: true))!;
            Assert.Equal(("amq.topic", "a.b", "m"), (got.Exchange, got.RoutingKey, Text(got.Body)));
            Assert.Equal(7L, got.BasicProperties.Headers!["size"]);
            Assert.Equal(3, got.BasicProperties.Priority);
            await One.QueueDeleteAsync("q");
        }
    }

    [Fact]
    public async Task Publish_OneQueueIsFull_FailsAndDoesNotRepeatTheOtherCopies()
    {
        await BindAsync("full", ("x-max-length", 1), ("x-overflow", "reject-publish"));
        await BindAsync("open");
        await Routes.PublishAsync(Message);

        Assert.Equal(ErrorCode.QueueFull, await FailureOfAsync(Message));

        Assert.Equal(2u, await Two.MessageCountAsync("open"));
    }

    [Fact]
    public async Task Publish_BadInput_GetsItsError()
    {
        var mistyped = Message;
        mistyped.Properties["content-type"] = "text/plain";
        var wide = Message with { Headers = new() { ["h"] = new string('x', 200_000) } };

        Assert.Equal(ErrorCode.InvalidArgument, await FailureOfAsync(mistyped));
        Assert.Equal(ErrorCode.RecordTooLarge, await FailureOfAsync(wide));
        Assert.Equal(ErrorCode.InvalidArgument, await FailureOfAsync(Message with { RoutingKey = new('k', 256) }));
        Assert.Equal(ErrorCode.UnknownTopic, await FailureOfAsync(Message with { Exchange = "missing" }));
    }

    [Fact]
    public async Task List_AmqpConsumersAndAWorker_CountsEachOnce()
    {
        var name = QueueNames.Of("q", Host);
        await Cluster.Client.Admin.Queues.CreateAsync(name, new() { Partitions = 3 });
        await One.ListenAsync("q");
        await One.BasicConsumeAsync("q", autoAck: false, new RabbitMQ.Client.Events.AsyncEventingBasicConsumer(One));
        await Two.ListenAsync("q");
        await using var worker = Cluster.Client.OpenWorker(name);
        await worker.ReceiveAsync(1, TimeSpan.Zero);

        var queues = await Cluster.Client.Admin.Queues.ListAsync();

        Assert.Equal(4, queues.Single(one => one.StoredName == name).Depth.Consumers);
    }

    private async Task BindAsync(string queue, params (string, object?)[] arguments)
    {
        await One.DeclareAsync(queue, arguments);
        await One.QueueBindAsync(queue, "amq.topic", "a.*");
    }

    private async Task<ErrorCode> FailureOfAsync(ExchangeMessage message) =>
        (await Assert.ThrowsAsync<ClusterLogException>(() => Routes.PublishAsync(message))).Code;
}
