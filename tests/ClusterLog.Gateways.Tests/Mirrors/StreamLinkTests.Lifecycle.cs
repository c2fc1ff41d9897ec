using Amazon.Kinesis;
using Amazon.Kinesis.Model;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Redis;
using Google.Cloud.PubSub.V1;
using Google.Protobuf;
using Grpc.Net.Client;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Mirrors;

/// <summary>Deletions at the source, and positions that only the source has.</summary>
public sealed partial class StreamLinkTests
{
    [Fact]
    public async Task CappedStream_TrimmedDuringAPause_KeepsCopyingAndReportsTheGap()
    {
        using RespClient there = new(await RespClient.OpenAsync(_source));
        using RespClient here = new(await RespClient.OpenAsync(_target));
        await there.RunAsync("XADD cap * n 0");
        await LinkAsync();
        await UntilAsync(async () => await here.RunAsync("KEYS *") == "[cap]" && await CaughtUpAsync(1));
        var links = _target.Client.Admin.Links;
        var name = Standby.Links.Keys.Single();

        await links.PauseAsync(name, Cancellation);
        await there.PipeAsync("XADD cap * n 1", "XADD cap * n 2", "XADD cap MAXLEN 1 * n 3");
        await UntilAsync(async () => (await links.DescribeAsync(name, Cancellation)).LagRecords == 3);
        await links.ResumeAsync(name, cancellationToken: Cancellation);

        var expected = await there.RunAsync("XRANGE cap - +");
        await UntilAsync(async () => await here.RunAsync("XRANGE cap - +") == expected);
        Assert.Equal("offsets 1 to 2 of cap/0", Standby.Links[name].Mirrors["cap"].FirstGap);
    }

    [Fact]
    public async Task DeletedStreamsAndTopics_AreFollowed_AndTheirRecordsKept()
    {
        const string Name = "projects/shop/topics/later", Old = "projects/shop/subscriptions/old";
        const string New = "projects/shop/subscriptions/new";
        using RespClient there = new(await RespClient.OpenAsync(_source));
        using RespClient here = new(await RespClient.OpenAsync(_target));
        using GrpcChannel source = Connect(_source), target = Connect(_target);
        Publisher.PublisherClient topics = new(source);
        Dictionary<string, string> ids = [];
        await there.PipeAsync("XADD r:1 * old 1", "XGROUP CREATE r:1 g $", "XADD short * n 1");
        await PublishAsync(Old);
        await LinkAsync();
        await UntilAsync(async () => await here.PipeAsync("XLEN r:1", "XLEN short", "DBSIZE") is [":1", ":1", ":2"]
            && await CaughtUpAsync(3));

        await there.PipeAsync("DEL r:1", "XADD r:1 * new 1", "XGROUP CREATE r:1 g 0", "PEXPIRE short 1");
        await topics.DeleteTopicAsync(new() { Topic = Name }, Call);
        await PublishAsync(New);
        await UntilAsync(async () => Standby.Topics.Values.Count(static one => one.Config.IsRetired) == 4
            && Standby.Subscriptions.Count == 3
            && await here.RunAsync("KEYS *") == "[r:1]"
            && await CaughtUpAsync(3));
        await FailOverAsync();

        var read = await here.RunAsync("XREADGROUP GROUP g c STREAMS r:1 >");
        Assert.EndsWith("-0 [new 1]]]]]", read, StringComparison.Ordinal);
        Assert.Equal(":0", await here.RunAsync("EXISTS short"));
        var copy = Standby.Topics.Values.Single(static one => one.Config.RetiredFrom == "short");
        Assert.Equal(1, (await _target.Client.GetLog(copy.Name).DescribeAsync(Cancellation)).Length);
        foreach (var subscription in new[] { Old, New })
        {
            var pulled = await new Subscriber.SubscriberClient(target)
                .PullAsync(new() { Subscription = subscription, MaxMessages = 10 }, Call);
            var message = Assert.Single(pulled.ReceivedMessages).Message;
            Assert.Equal((subscription, ids[subscription]), (message.Data.ToStringUtf8(), message.MessageId));
        }

        async Task PublishAsync(string subscription)
        {
            await topics.CreateTopicAsync(new() { Name = Name }, Call);
            await new Subscriber.SubscriberClient(source)
                .CreateSubscriptionAsync(new() { Name = subscription, Topic = Name }, Call);
            var message = new PubsubMessage { Data = ByteString.CopyFromUtf8(subscription) };
            var reply = await topics.PublishAsync(new() { Topic = Name, Messages = { message } }, Call);
            ids[subscription] = reply.MessageIds[0];
        }
    }

    [Fact]
    public async Task PositionsThatOnlyTheSourceHas_SkipNothingAfterTheFailover()
    {
        using RespClient there = new(await RespClient.OpenAsync(_source));
        using RespClient here = new(await RespClient.OpenAsync(_target));
        using AmazonKinesisClient source = KinesisOf(_source), target = KinesisOf(_target);
        await source.CreateStreamAsync(new() { StreamName = "k", ShardCount = 1 }, Cancellation);
        await PutAsync(source);
        await there.RunAsync("XADD s:1 * n copied");
        await LinkAsync();
        await UntilAsync(async () => await here.RunAsync("DBSIZE") == ":1" && await CaughtUpAsync(2));
        var readOnly = await here.RunAsync("XADD s:1 * n refused");
        await FailOverAsync();

        // The failover missed this checkpoint's record, but it precedes all of the standby's own.
        var missed = await AfterAsync(await PutAsync(source));
        var own = await here.RunAsync("XADD s:1 * n standby");
        var (ownNumber, lateId, lateNumber) = (await PutAsync(target), "", "");
        await UntilAsync(async () =>
        {
            (lateId, lateNumber) = (await there.RunAsync("XADD s:1 * n source"), await PutAsync(source));
            return string.CompareOrdinal(lateId[..13], own[..13]) > 0
                && string.CompareOrdinal(lateNumber, ownNumber) > 0;
        });

        Assert.Contains("\"s:1\"", readOnly, StringComparison.Ordinal);
        Assert.Equal($"[[s:1 [[{own} [n standby]]]]]", await here.RunAsync($"XREAD STREAMS s:1 {lateId}"));
        Assert.Equal("nil", await here.RunAsync($"XREAD STREAMS s:1 {own}"));
        Assert.Equal(
            [$"[[{own} [n standby]]]", "[]", "+OK", $"[[s:1 [[{own} [n standby]]]]]"],
            await here.PipeAsync(
                $"XRANGE s:1 ({lateId} +", $"XRANGE s:1 {lateId} {lateId}", $"XGROUP CREATE s:1 g {lateId}",
                "XREADGROUP GROUP g c STREAMS s:1 >"));

        // An id of an earlier stream with this key.
        Assert.Contains("[n copied]", await here.RunAsync("XREAD STREAMS s:1 1000-50"), StringComparison.Ordinal);
        var refusal = await Assert.ThrowsAsync<InvalidArgumentException>(() => AfterAsync(lateNumber));
        Assert.Contains("after a failover", refusal.Message, StringComparison.Ordinal);
        Assert.Single((await target.GetRecordsAsync(new() { ShardIterator = missed }, Cancellation)).Records);
        Assert.Equal(await CreatedAsync(source), await CreatedAsync(target));

        async Task<string> AfterAsync(string number)
        {
            var request = new GetShardIteratorRequest
            {
                StreamName = "k",
                ShardId = "shardId-000000000000",
                ShardIteratorType = "AFTER_SEQUENCE_NUMBER",
                StartingSequenceNumber = number,
            };
            return (await target.GetShardIteratorAsync(request, Cancellation)).ShardIterator;
        }
    }

    private static AmazonKinesisClient KinesisOf(GatewayCluster cluster) => new(
        "test", "test", new AmazonKinesisConfig { ServiceURL = cluster.AwsUrl(), AuthenticationRegion = "us-east-1" });

    private static async Task<string> PutAsync(AmazonKinesisClient client) =>
        (await client.PutRecordAsync(new() { StreamName = "k", PartitionKey = "p", Data = new([1]) }, Cancellation))
        .SequenceNumber;

    private static async Task<DateTime?> CreatedAsync(AmazonKinesisClient client) =>
        (await client.DescribeStreamSummaryAsync(new() { StreamName = "k" }, Cancellation))
        .StreamDescriptionSummary.StreamCreationTimestamp;

    private async Task<bool> CaughtUpAsync(int topics) =>
        await _target.Client.Admin.Links.DescribeAsync("dr", Cancellation) is { LagRecords: 0 } link
        && link.Mirrors.Count == topics;
}
