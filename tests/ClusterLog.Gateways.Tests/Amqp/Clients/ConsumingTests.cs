using System.Text;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class ConsumingTests(SharedCluster shared) : AmqpTest(shared)
{
    [Fact]
    public async Task Publish_Pipelined_ArrivesInOrderOnAnotherBroker()
    {
        await Two.DeclareAsync("q");
        await Two.BasicQosAsync(0, 100, false);
        var (inbox, publisher) = (await Two.ListenAsync("q"), await OpenAsync(confirms: false));
        var bodies = Enumerable.Range(0, 2000).Select(static i => i % 500 == 1 ? new('x', 900_000) : $"{i}").Append("").ToList();
        foreach (var body in bodies)
        {
            await publisher.SendAsync("q", body);
        }

        foreach (var body in bodies)
        {
            var got = await inbox.NextAsync();
            Assert.Equal(body, got.Body);
            await Two.BasicAckAsync(got.Tag, false);
        }

        await Two.CloseAsync();
        Assert.Equal("", await One.DrainAsync("q"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Prefetch_WithNackAndClose_RequeuesInPlace(bool global)
    {
        await One.DeclareAsync("q");
        await One.FillAsync("q", "abcde");
        await Two.BasicQosAsync(0, 2, global);
        var inbox = await Two.ListenAsync("q");
        Assert.Equal("ab", (await inbox.NextAsync()).Body + (await inbox.NextAsync()).Body);
        Assert.Equal((3u, 1u), (await One.MessageCountAsync("q"), await One.ConsumerCountAsync("q")));

        await Two.BasicNackAsync(2, false, true);
        Assert.True(await inbox.NextAsync() is { Body: "b", Redelivered: true, Tag: 3 });
        await Two.BasicRejectAsync(1, false);
        Assert.True(await inbox.NextAsync() is { Body: "c", Redelivered: false });
        await Two.CloseAsync();
        Assert.Equal("bcde", await One.DrainAsync("q"));
    }

    [Fact]
    public async Task Cancel_WhileWaiting_LeavesLaterMessagesUntouched()
    {
        await One.DeclareAsync("q");
        await Two.ListenAsync("q");
        Assert.Equal(1u, await One.ConsumerCountAsync("q"));
        await Two.BasicCancelAsync("q");
        await One.SendAsync("q", "a");
        Assert.True(await One.BasicGetAsync("q", true) is { Redelivered: false, MessageCount: 0 });
    }

    [Fact]
    public async Task IdleConsumers_MoreThanARequestWindow_CancelWithoutTakingLaterMessages()
    {
        await One.DeclareAsync("q");
        List<IConnection> connections = [];
        while (connections.Count < 15)
        {
            connections.Add(await ConnectAsync());
        }

        await Task.WhenAll(connections.SelectMany(static one => Enumerable.Range(0, 20).Select(async _ => await (await one.CreateChannelAsync()).ListenAsync("q"))));
        Assert.Equal(300u, await One.ConsumerCountAsync("q"));
        await Task.WhenAll(connections.Select(static one => one.CloseAsync()));
        await One.SendAsync("q", "a");
        Assert.Equal("a", await One.DrainAsync("q"));
    }

    [Fact]
    public async Task Delete_ThenDeclare_CancelsConsumersAndStartsEmpty()
    {
        await One.DeclareAsync("q");
        var inbox = await Two.ListenAsync("q");
        await One.SendAsync("q", "a");
        await inbox.NextAsync();
        await FailsAsync(406, async () => await (await OpenAsync()).QueueDeleteAsync("q", ifUnused: true));
        await (await OpenAsync()).QueueDeleteAsync("q");
        await inbox.Completion.WaitAsync(Patience);
        await Two.DeclareAsync("q");
        await One.SendAsync("q", "b");
        await Two.BasicAckAsync(1, false);
        Assert.Equal("b", await Two.DrainAsync("q"));
    }

    [Fact]
    public async Task Publish_WithoutConfirmsToARecreatedQueue_LosesNothing()
    {
        var publisher = await OpenAsync(confirms: false);
        foreach (var declarer in new[] { publisher, publisher, One, Two })
        {
            await declarer.DeclareAsync("q");
            await (declarer == publisher ? Task.CompletedTask : Cluster.SyncAsync());
            await publisher.FillAsync("q", "abc");
            Assert.Equal("abc", await publisher.DrainAsync("q"));
            await declarer.QueueDeleteAsync("q");
            await Cluster.SyncAsync();
        }
    }

    [Fact]
    public async Task SingleActiveConsumer_WhenItCloses_TheNextContinues()
    {
        await One.DeclareAsync("q", ("x-single-active-consumer", true));
        await One.BasicQosAsync(0, 1, false);
        var (first, second) = (await One.ListenAsync("q"), await Two.ListenAsync("q"));
        await Two.FillAsync("q", "ab");
        Assert.Equal("a", (await first.NextAsync()).Body);
        await One.CloseAsync();
        Assert.Equal("ab", (await second.NextAsync()).Body + (await second.NextAsync()).Body);
    }

    [Fact]
    public async Task Transaction_AppliesPublishesAndAcksOnlyAtCommit()
    {
        var channel = await OpenAsync(confirms: false);
        await One.DeclareAsync("q");
        await One.FillAsync("q", "ab");
        await channel.TxSelectAsync();
        Assert.Equal("ab", await channel.DrainAsync("q", autoAck: false));
        await channel.BasicAckAsync(2, true);
        await channel.SendAsync("q", "c");
        await channel.TxRollbackAsync();
        await channel.BasicAckAsync(1, false);
        await channel.SendAsync("q", "d");
        await channel.TxCommitAsync();
        await channel.BasicAckAsync(2, false);
        await channel.CloseAsync();
        Assert.Equal("bd", await One.DrainAsync("q"));
    }

    [Fact]
    public async Task DirectReplyTo_AcrossBrokers_ReachesTheRequester()
    {
        await Two.DeclareAsync("q");
        var (replies, requests) = (await One.ListenAsync("amq.rabbitmq.reply-to", autoAck: true), await Two.ListenAsync("q"));
        await One.SendAsync("q", "ping", new() { ReplyTo = "amq.rabbitmq.reply-to" });
        var address = (await requests.NextAsync()).Properties.ReplyTo!;
        await Two.SendAsync(address, "pong");
        Assert.Equal("pong", (await replies.NextAsync()).Body);
        await One.CloseAsync();
        await FailsAsync(404, () => Two.QueueDeclarePassiveAsync(address));
    }

    [Fact]
    public async Task ExistingTopic_AsQueue_DeliversAllPartitionsAndSurvivesDeletion()
    {
        await Cluster.Client.Admin.CreateTopicAsync(Host, new CreateTopicOptions { Partitions = 3 });
        await using var producer = Cluster.Client.CreateProducer();
        var channel = await OpenAsync(host: "/");
        await channel.DeclareAsync(Host);
        await channel.BasicQosAsync(0, 1, false);
        var inbox = await channel.ListenAsync(Host);
        for (var i = 0; i < 6; i++)
        {
            await producer.ProduceAsync(new(Host, Encoding.UTF8.GetBytes($"{i}")) { Partition = i % 3, Key = "k"u8.ToArray(), Headers = [RecordHeader.Text("h", "v")] });
            var got = await inbox.NextAsync();
            Assert.Equal(($"{i}", "k", "v"), (got.Body, Text(got.Properties.Headers!["x-record-key"]), Text(got.Properties.Headers["h"])));
            await channel.BasicAckAsync(got.Tag, false);
        }

        await channel.BasicCancelAsync(Host);
        await channel.SendAsync(Host, "back", new() { ContentType = "text/plain", Headers = Table(("amount", 42)) });
        var record = Assert.Single(await Cluster.Client.Admin.PeekAsync(Host)).Record;
        Assert.Equal(("back", "text/plain", "42"), (Text(record.Value), record.GetHeader("amqp.content-type"), record.GetHeader("amount")));
        Assert.Equal(1u, await channel.QueueDeleteAsync(Host));
        Assert.Equal(3, (await Cluster.Client.Admin.DescribeTopicAsync(Host)).Partitions.Count);
    }
}
