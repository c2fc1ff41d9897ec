using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using RabbitMQ.Client.Exceptions;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class SubscriberIsolationTests(SharedCluster shared) : AmqpTest(shared)
{
    [Fact]
    public async Task Publish_ToABoundQueueThatCannotTakeTheMessage_IsConfirmedAndReachesTheOthers()
    {
        await BindAsync("small", "good");
        var limit = new Dictionary<string, string> { [TopicSetting.MaxRecordBytes] = "1024" };
        await Cluster.Client.Admin.AlterTopicAsync(QueueNames.Of("small", Host), limit);
        await Cluster.SyncAsync();
        var body = new string('x', 2_000);

        await One.SendAsync("", body, exchange: "amq.fanout");

        Assert.Equal((body, ""), (await Two.DrainAsync("good"), await Two.DrainAsync("small")));
        await Assert.ThrowsAsync<PublishException>(() => One.SendAsync("small", body));
    }

    [Fact]
    public async Task Publish_ThatNoBoundQueueCanTake_IsNacked()
    {
        await BindAsync("small");
        var limit = new Dictionary<string, string> { [TopicSetting.MaxRecordBytes] = "1024" };
        await Cluster.Client.Admin.AlterTopicAsync(QueueNames.Of("small", Host), limit);
        await Cluster.SyncAsync();
        var body = new string('x', 2_000);
        var unconfirmed = await OpenAsync(confirms: false);

        await Assert.ThrowsAsync<PublishException>(() => One.SendAsync("", body, exchange: "amq.fanout"));
        await unconfirmed.SendAsync("", body, exchange: "amq.fanout");

        Assert.Equal("", await unconfirmed.DrainAsync("small"));
    }

    [Fact]
    public async Task Publish_ToARestoringQueue_FailsOnlyIfNoOtherQueueStoresIt()
    {
        await Cluster.CreateRestoringQueueAsync(QueueNames.Of("restoring", Host));
        await One.QueueBindAsync("restoring", "amq.fanout", "");
        await One.QueueBindAsync("restoring", "amq.direct", "");
        await BindAsync("good");

        await Task.WhenAll("aaa".Select(body => One.SendAsync("", $"{body}", exchange: "amq.fanout")));
        await Assert.ThrowsAsync<PublishException>(() => One.SendAsync("", "b", exchange: "amq.direct"));

        Assert.Equal("aaa", await Two.DrainAsync("good"));
        var unconfirmed = await OpenAsync(confirms: false);
        await unconfirmed.SendAsync("", "c", exchange: "amq.direct");
        await GatewayCluster.UntilAsync(() => Task.FromResult(unconfirmed.IsClosed));
        Assert.Contains("being restored", unconfirmed.CloseReason!.ReplyText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Publish_ToAMirrorQueue_ClosesTheChannelWithoutAConfirm()
    {
        await Cluster.CreateMirrorQueueAsync(QueueNames.Of("mirror", Host));
        await One.QueueBindAsync("mirror", "amq.fanout", "");
        await BindAsync("good");

        await Assert.ThrowsAnyAsync<RabbitMQClientException>(() => One.SendAsync("", "a", exchange: "amq.fanout"));

        Assert.Contains("link promote site-a", One.CloseReason!.ReplyText, StringComparison.Ordinal);
        Assert.Equal("", await Two.DrainAsync("mirror"));
    }

    [Theory]
    [InlineData("reject")]
    [InlineData("hold")]
    public async Task Publish_ToAFullBoundQueue_IsNackedAndReachesTheOthers(string overflow)
    {
        await BindAsync("full", "good");
        var limit = new Dictionary<string, string>
        {
            [SubscriptionSetting.DepthRecords] = "1",
            [SubscriptionSetting.Overflow] = overflow,
        };
        await Cluster.Client.Admin.AlterSubscriptionAsync(QueueNames.Of("full", Host), limit);
        await Cluster.SyncAsync();
        var unconfirmed = await OpenAsync(confirms: false);

        await One.SendAsync("", "a", exchange: "amq.fanout");
        await Assert.ThrowsAsync<PublishException>(() => One.SendAsync("", "b", exchange: "amq.fanout"));
        await unconfirmed.SendAsync("", "c", exchange: "amq.fanout");

        // A get waits for the outcome of its channel's publishes, so the connection has survived the refusal.
        Assert.Equal(("abc", "a"), (await unconfirmed.DrainAsync("good"), await unconfirmed.DrainAsync("full")));
    }

    private async Task BindAsync(params string[] queues)
    {
        foreach (var queue in queues)
        {
            await One.DeclareAsync(queue);
            await One.QueueBindAsync(queue, "amq.fanout", "");
        }
    }
}
