using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class LargeMessageTests(SharedCluster shared) : AmqpTest(shared)
{
    private const int MessageBytesMax = 16 << 20;

    private static readonly string Large = Random.Shared.GetHexString(1_100_000);

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task LargestMessage_IsFannedOutAndDeadLettered()
    {
        var body = Random.Shared.GetHexString(MessageBytesMax);
        await One.DeclareAsync("dead");
        await One.DeclareAsync("a", ("x-dead-letter-exchange", ""), ("x-dead-letter-routing-key", "dead"));
        var named = await One.QueueDeclareAsync();
        await One.QueueBindAsync("a", "amq.fanout", "");
        await One.QueueBindAsync(named, "amq.fanout", "");

        await One.SendAsync("", body, new() { Headers = Table(("h", new string('h', 100_000))) }, "amq.fanout");

        Assert.True(body == await One.DrainAsync(named));
        await Two.BasicRejectAsync((await (await Two.ListenAsync("a")).NextAsync()).Tag, requeue: false);
        Assert.True(body == (await (await Two.ListenAsync("dead")).NextAsync()).Body);
        await FailsAsync(406, () => One.SendAsync("a", body + "x"));
    }

    [Fact]
    public async Task LargeMessage_IsReturnedCommittedAndRepliedWith()
    {
        var returned = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        One.BasicReturnAsync += (_, message) => Task.FromResult(returned.TrySetResult(Text(message.Body)));
        await Assert.ThrowsAnyAsync<PublishException>(() => One.SendAsync("nowhere", Large, mandatory: true));
        Assert.True(Large == await returned.Task.WaitAsync(Patience));

        await One.DeclareAsync("q");
        var replies = await One.ListenAsync("amq.rabbitmq.reply-to", autoAck: true);
        await One.SendAsync("q", "", new() { ReplyTo = "amq.rabbitmq.reply-to" });
        var server = await OpenAsync(confirms: false);
        var request = await (await server.ListenAsync("q")).NextAsync();
        await server.TxSelectAsync();
        await server.SendAsync(request.Properties.ReplyTo!, Large);
        await server.SendAsync(request.Properties.ReplyTo!, "small");
        await server.TxCommitAsync();

        Assert.True(Large == (await replies.NextAsync()).Body);
        Assert.Equal("small", (await replies.NextAsync()).Body);
    }

    [Theory]
    [InlineData("1MiB", true)]
    [InlineData("1KiB", false)]
    public async Task MessageAboveItsTopicsOwnLimit_ClosesOnlyItsChannel(string limit, bool confirms)
    {
        var config = new Dictionary<string, string> { [TopicSetting.MaxRecordBytes] = limit };
        var options = new CreateTopicOptions { Partitions = 1, Config = config };
        await Cluster.Client.Admin.CreateTopicAsync(Host, options);
        var connection = await ConnectAsync(host: "/");
        var channel = await connection.CreateChannelAsync(new(confirms, confirms));
        var other = await connection.CreateChannelAsync();
        await channel.DeclareAsync(Host);

        var earlier = channel.SendAsync(Host, "a");
        var oversized = channel.SendAsync(Host, confirms ? Large : Large[..2000]);

        await earlier;
        await GatewayCluster.UntilAsync(() => Task.FromResult(channel.IsClosed));
        await oversized.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Equal((406, confirms), (channel.CloseReason!.ReplyCode, oversized.IsFaulted));
        Assert.Equal("a", await other.DrainAsync(Host));
    }

    [Fact]
    public async Task QueueOfAnEarlierRelease_GetsTheLimit_UnlessItsTopicExistedBefore()
    {
        var (channel, foreign) = (await OpenAsync(host: "/"), Host + "-foreign");
        await Cluster.Client.Admin.CreateTopicAsync(foreign);
        await channel.DeclareAsync(foreign);
        await channel.DeclareAsync(Host);

        var unset = new TopicConfigChange().With(TopicDescriptors.MaxRecordBytes, TopicConfig.Unlimited);
        await Cluster.CommitAsync(new AlterTopicCommand(Host, unset) { IsWide = true });

        await GatewayCluster.UntilAsync(() => Task.FromResult(LimitOf(Host) == ProtocolLimits.LargeRecordBytesMax));
        Assert.Equal(TopicConfig.Unlimited, LimitOf(foreign));
        await Cluster.SyncAsync();
        await channel.SendAsync(Host, Large);

        long LimitOf(string topic) => Cluster.Brokers[0].Metadata.Snapshot.Topics[topic].Config.MaxRecordBytes;
    }
}
