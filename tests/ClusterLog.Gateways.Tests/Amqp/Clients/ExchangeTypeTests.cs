using System.Diagnostics;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class ExchangeTypeTests(SharedCluster shared) : AmqpTest(shared)
{
    private const int Hour = 3_600_000;

    [Fact]
    public async Task Delayed_MessagesWithAndWithoutADelay_ArriveWhenDue()
    {
        await DeclareDelayedAsync("work");

        await One.SendAsync("k", "never", Delay(Hour), "later", mandatory: true);
        await One.SendAsync("k", "now", Delay(-Hour), "later");
        Assert.Equal(1u, await Two.MessageCountAsync("work"));
        Assert.Equal("now", await Two.DrainAsync("work"));
        await One.SendAsync("k", "soon", Delay(300.0), "later");

        var got = await (await Two.ListenAsync("work")).NextAsync();
        Assert.Equal(("soon", "k", -300), (got.Body, got.Key, got.Properties.Headers!["x-delay"]));
    }

    [Theory]
    [Trait("Category", "Sweep")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Delayed_LongerThanTheQueuesTtl_StartsTheTtlWhenDue(bool hasConsumer)
    {
        await One.DeclareAsync("dead");
        await DeclareDelayedAsync(
            "work",
            ("x-message-ttl", hasConsumer ? 6_000 : 100),
            ("x-dead-letter-exchange", ""),
            ("x-dead-letter-routing-key", "dead"));
        var inbox = await Two.ListenAsync(hasConsumer ? "work" : "dead");

        var watch = Stopwatch.StartNew();
        await One.SendAsync("k", "m", Delay(7_500), "later");

        Assert.Equal("m", (await inbox.NextAsync()).Body);
        Assert.True(watch.ElapsedMilliseconds >= 7_400, $"It arrived after {watch.ElapsedMilliseconds} ms.");
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Delayed_PostponedBeyondTheQueuesTtl_StartsTheTtlAtItsNewTime()
    {
        await One.DeclareAsync("work", ("x-message-ttl", 6_000));
        await using var producer = Cluster.Client.CreateProducer();
        var sent = await producer.ProduceAsync(
            new ProducerRecord(QueueNames.Of("work", Host), "m"u8.ToArray()) { DeliverAfter = TimeSpan.Zero });

        var result = await Cluster.Client.Admin.Delays.RescheduleAsync(
            DelayedRecord.At(sent.Partition, sent.Offset), TimeSpan.FromSeconds(7.5));

        Assert.Equal(DelayOutcome.Rescheduled, result.Outcome);
        Assert.Equal("m", (await (await Two.ListenAsync("work")).NextAsync()).Body);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Delayed_AdvancedByItsMessageId_StartsTheTtlAtItsNewTime()
    {
        await One.DeclareAsync("dead");
        await One.DeclareAsync(
            "work", ("x-message-ttl", 100), ("x-dead-letter-exchange", ""), ("x-dead-letter-routing-key", "dead"));
        await using var producer = Cluster.Client.CreateProducer();
        var record = new ProducerRecord(QueueNames.Of("work", Host), "m"u8.ToArray()) { MessageId = "id" };
        await producer.ProduceAsync(record with { DeliverAfter = TimeSpan.FromHours(1) });

        await Cluster.Client.Admin.Delays.RescheduleAsync(
            DelayedRecord.WithMessageId(record.Topic, "id"), TimeSpan.Zero);

        Assert.Equal("m", (await (await Two.ListenAsync("dead")).NextAsync()).Body);
    }

    [Fact]
    public async Task Delayed_WithAMessageIdProperty_CanBeCancelledByIt()
    {
        await DeclareDelayedAsync("work");
        var properties = Delay(Hour);
        properties.MessageId = "invoice-1";
        await One.SendAsync("k", "m", properties, "later");

        var waiting = DelayedRecord.WithMessageId(RouteTopics.DelayedOf(QueueNames.Of("later", Host)), "invoice-1");

        Assert.Equal(DelayOutcome.Cancelled, (await Cluster.Client.Admin.Delays.CancelAsync(waiting)).Outcome);
    }

    [Fact]
    public async Task Delayed_AsDeadLetterExchange_DelaysTheLetterOnce()
    {
        await DeclareDelayedAsync("retry");
        await One.DeclareAsync("work", ("x-dead-letter-exchange", "later"), ("x-dead-letter-routing-key", "k"));
        await One.SendAsync("work", "never", Delay(Hour));
        await One.SendAsync("work", "soon", Delay(200));

        await One.BasicGetAsync("work", false);
        await One.BasicNackAsync((await One.BasicGetAsync("work", false))!.DeliveryTag, true, false);

        var got = await (await Two.ListenAsync("retry")).NextAsync();
        Assert.Equal(("soon", -200), (got.Body, got.Properties.Headers!["x-delay"]));
    }

    [Fact]
    public async Task Delayed_ToAStream_IsAppendedWhenDue()
    {
        await DeclareDelayedAsync("log", ("x-queue-type", "stream"));
        await Two.BasicQosAsync(0, 10, false);
        var inbox = await Two.ListenAsync("log");

        await One.SendAsync("k", "never", Delay(Hour), "later");
        await One.SendAsync("k", "due", Delay(1), "later");

        var got = await inbox.NextAsync();
        Assert.Equal(("due", 0L), (got.Body, got.Properties.Headers!["x-stream-offset"]));
    }

    [Fact]
    public async Task Delayed_IsRoutedByTheBindingsWhenDue_AlsoByItsHiddenKeys()
    {
        await DeclareDelayedAsync("unbound");
        await One.SendAsync("k", "never", Delay(Hour), "later");
        await PauseRoutingAsync("true");
        var properties = Delay(1);
        properties.Headers!["BCC"] = new List<object> { "b" };
        await One.SendAsync("k", "m", properties, "later");

        await One.QueueUnbindAsync("unbound", "later", "k");
        await One.DeclareAsync("late");
        await One.QueueBindAsync("late", "later", "b");
        await PauseRoutingAsync("false");

        var got = await (await Two.ListenAsync("late")).NextAsync();
        Assert.Equal("m", got.Body);
        Assert.Equal(["x-delay", "x-dotnet-pub-seq-no"], got.Properties.Headers!.Keys.Order());
        Assert.Equal("", await Two.DrainAsync("unbound"));

        async Task PauseRoutingAsync(string value)
        {
            Dictionary<string, string> settings = new() { ["paused"] = value };
            await Cluster.Client.Admin.AlterSubscriptionAsync($"{Host}._.later._delayed-c1a7f04e", settings);
            await Cluster.SyncAsync();
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Delayed_WaitsForAFullQueue_AndItsTopicGoesWithTheExchange()
    {
        await DeclareDelayedAsync("free");
        await DeclareDelayedAsync("full", ("x-max-length", 1), ("x-overflow", "reject-publish"));
        await One.FillAsync("full", "a");
        await One.SendAsync("k", "b", Delay(1), "later");
        await GatewayCluster.UntilAsync(async () => await Two.MessageCountAsync("free") > 0);

        var inbox = await Two.ListenAsync("full");
        Assert.Equal(("a", "b"), ((await inbox.NextAsync()).Body, (await inbox.NextAsync()).Body));

        await One.ExchangeDeleteAsync("later");
        var topic = $"{Host}._.later._delayed-c1a7f04e";
        await GatewayCluster.UntilAsync(() =>
            Task.FromResult(!Cluster.Brokers[0].Metadata.Snapshot.Topics.ContainsKey(topic)));
    }

    [Theory]
    [InlineData("reject-publish")]
    [InlineData("drop-head")]
    public async Task LengthLimits_CountOnlyTheBodiesOfDueMessages(string overflow)
    {
        await DeclareDelayedAsync("work", ("x-max-length", 3), ("x-max-length-bytes", 3), ("x-overflow", overflow));

        await One.FillAsync("work", "a");
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => One.SendAsync("k", "never", Delay(Hour), "later")));
        await One.FillAsync("work", "bc");

        Assert.Equal("abc", await Two.DrainAsync("work"));
    }

    [Fact]
    public async Task LengthInBytes_OnceTheBodiesExceedIt_DropsOrRefuses()
    {
        await One.DeclareAsync("drops", ("x-max-length-bytes", 3));
        await One.DeclareAsync("refuses", ("x-max-length-bytes", 3), ("x-overflow", "reject-publish"));

        await One.FillAsync("drops", "abcde");
        await One.FillAsync("refuses", "abcd");

        await Assert.ThrowsAsync<PublishException>(() => One.SendAsync("refuses", "e"));
        Assert.Equal("cde", await Two.DrainAsync("drops"));
    }

    [Fact]
    public async Task ConsistentHash_OnAnyBrokerAndForDeadLetters_KeepsAKeyInOneQueue()
    {
        var arguments = Rabbit.Table(("hash-header", "user"), ("team", "billing"));
        await One.ExchangeDeclareAsync("hash", "x-consistent-hash", arguments: arguments);
        await Two.ExchangeDeclareAsync("hash", "x-consistent-hash");
        await One.DeclareAsync("work", ("x-dead-letter-exchange", "hash"));
        string[] queues = ["a", "b"];
        foreach (var queue in queues)
        {
            await One.DeclareAsync(queue);
            await One.QueueBindAsync(queue, "hash", "1");
        }

        foreach (var user in Enumerable.Range(0, 10))
        {
            var properties = new BasicProperties { Headers = Rabbit.Table(("user", user)) };
            await One.SendAsync("one", $"{user}", properties, "hash");
            await Two.SendAsync("two", $"{user}", properties, "hash");
            await One.SendAsync("work", $"{user}", properties);
            await One.BasicRejectAsync((await One.BasicGetAsync("work", false))!.DeliveryTag, false);
        }

        var (a, b) = ("", "");
        using var patience = new CancellationTokenSource(Rabbit.Patience);
        while (a.Length + b.Length < 30 && !patience.IsCancellationRequested)
        {
            (a, b) = (a + await Two.DrainAsync("a"), b + await Two.DrainAsync("b"));
        }

        Assert.Equal(30, a.Length + b.Length);
        Assert.All([a, b], Assert.NotEmpty);
        Assert.Empty(a.Intersect(b));
        await Rabbit.FailsAsync(406, () => One.QueueBindAsync("a", "hash", "heavy"));
    }

    private static BasicProperties Delay(object milliseconds) =>
        new() { Headers = Rabbit.Table(("x-delay", milliseconds)) };

    private async Task DeclareDelayedAsync(string queue, params (string, object?)[] arguments)
    {
        var type = Rabbit.Table(("x-delayed-type", "direct"));
        await One.ExchangeDeclareAsync("later", "x-delayed-message", arguments: type);
        await One.DeclareAsync(queue, arguments);
        await One.QueueBindAsync(queue, "later", "k");
    }
}
