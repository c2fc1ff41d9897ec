using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed class TopicIdTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Requests_WithTheIdOfAnEarlierTopic_AreRefusedAndChangeNothing()
    {
        await using var topic = await ReplaceableTopic.StartAsync();
        var old = topic.Id;
        await topic.ReplaceAsync(rebuild: false);
        await topic.WriteAsync("kept");
        await using var raw = await RawClient.OpenAsync(topic.Cluster[1].ClientEndPoint, Cancel);

        var produced = await raw.TryAskAsync(RawFrames.Produce("t", 0, RawFrames.Batch("late")) with { TopicId = old });
        var fetched = await raw.AskAsync<FetchRequest, FetchResponse>(new(0, 0, 1024, [new("t", 0, 0, 1024) { TopicId = old }]));
        var listed = await raw.AskAsync<ListOffsetsRequest, ListOffsetsResponse>(new([new("t", 0, -1) { TopicId = old }]));
        RawReply[] changes =
        [
            await raw.TryAskAsync(new AlterTopicRequest("t", 0, [new("cleanup", "delete")]) { TopicId = old }),
            await raw.TryAskAsync(new ResizeTopicRequest("t", 2, 0, 0) { TopicId = old }),
            await raw.TryAskAsync(new DeleteTopicRequest("t", 0) { TopicId = old }),
        ];

        Assert.All(
            [produced.Error, fetched.Partitions[0].Error, listed.Partitions[0].Error],
            static error => Assert.Equal(ErrorCode.TopicIdMismatch, error));
        Assert.All(changes, static reply => Assert.Equal(ErrorCode.TopicRecreated, reply.Error));
        Assert.Equal(["kept"], await topic.ReadAsync());
        Assert.Single((await topic.Survivor.Admin.DescribeTopicAsync("t", Cancel)).Partitions);
    }

    [Fact]
    public async Task Subscriptions_WithOffsetsOfAnEarlierTopic_SkipNoRecords()
    {
        await using var topic = await ReplaceableTopic.StartAsync();
        var (old, admin) = (topic.Id, topic.Survivor.Admin);
        await topic.ReplaceAsync(rebuild: false);
        await topic.WriteAsync("before");
        await admin.CreateSubscriptionAsync("s", "t", new SubscriptionOptions { From = StartPosition.Latest }, Cancel);
        await topic.WriteAsync("kept");
        await using var raw = await RawClient.OpenAsync(topic.Cluster[1].ClientEndPoint, Cancel);

        TopicStart[] starts = [new("t", [100]) { TopicId = old }];
        RawReply[] replies =
        [
            await raw.TryAskAsync(new CreateSubscriptionRequest("named", "t", [100], [], 0) { TopicStarts = starts }),
            await raw.TryAskAsync(new CreateSubscriptionRequest("pattern", "*", [], [], 0) { TopicStarts = starts }),
            await raw.TryAskAsync(new SeekRequest("s", "t", 0, 0, 100, SkipsEarlier: true) { TopicId = old }),
        ];

        Assert.All(replies, static reply => Assert.Equal(ErrorCode.TopicIdMismatch, reply.Error));
        Assert.Single(await admin.ListSubscriptionsAsync(Cancel));
        Assert.Single(await admin.PeekAsync("s", cancellationToken: Cancel));
        await admin.SeekSubscriptionAsync("s", StartPosition.Earliest, cancellationToken: Cancel);
        Assert.Equal(2, (await admin.PeekAsync("s", cancellationToken: Cancel)).Count);
    }

    [Fact]
    public async Task Metadata_ClientThatDidNotAskForIds_GetsNoExtraFields()
    {
        await using var topic = await ReplaceableTopic.StartAsync();
        await using var raw = await RawClient.OpenAsync(topic.Cluster[1].ClientEndPoint, Cancel);

        var metadata = await raw.AskAsync<MetadataRequest, MetadataResponse>(new(["t"]));

        Assert.Equal(MetadataTopic.RequiredFieldCount, Assert.Single(metadata.Topics).CountFields());
    }
}
