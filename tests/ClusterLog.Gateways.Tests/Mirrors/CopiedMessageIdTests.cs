using Amazon.Kinesis;
using Amazon.SimpleNotificationService;
using Amazon.SQS;
using Amazon.SQS.Model;
using ClusterLog.Aws.Sqs;
using ClusterLog.Client;
using ClusterLog.Client.Records;
using ClusterLog.Client.Redrives;
using ClusterLog.Gateways.Messages;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Push;
using ClusterLog.Gateways.Tests.Redis;
using ClusterLog.Protocol.Links;
using Google.Cloud.PubSub.V1;
using Grpc.Core;
using Grpc.Net.Client;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Mirrors;

/// <summary>The ids that each front end shows for a message, in a cluster and in its copies.</summary>
[Trait("Category", "Sweep")]
public sealed class CopiedMessageIdTests : IAsyncDisposable
{
    private const string Fifo = "jobs.fifo";
    private const string Events = "projects/shop/topics/events";
    private const string Work = "projects/shop/subscriptions/work";

    private readonly ClusterCopies _copies = new();

    // Work that repeats after a failover often gives its output the timestamp of its input.
    private readonly DateTimeOffset _timestamp = TimeProvider.System.GetUtcNow();

    private static CallOptions Call => new(cancellationToken: Cancellation);

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Theory]
    [InlineData("restore", "restore")]
    [InlineData("link failover", "link failover")]
    [InlineData("link restore failover", "link link failover")]
    public async Task DerivedIds_InAChainOfCopies_StayAndDifferFromThoseOfLostRecords(string first, string second)
    {
        var original = await _copies.StartAsync();
        var topics = await DeclareAsync(original);
        await ProduceAsync(original, topics);
        var copy = await _copies.CopyAsync(original, first);
        await ProduceAsync(original, topics);
        await ProduceAsync(copy, topics);
        var last = await _copies.CopyAsync(copy, second);
        await ProduceAsync(copy, topics);
        await ProduceAsync(last, topics);

        var inOriginal = await ReadDerivedAsync(original, count: 2);
        var inCopy = await ReadDerivedAsync(copy, count: 3);
        var inLast = await ReadDerivedAsync(last, count: 3);

        Assert.All(inOriginal.Keys, kind =>
        {
            Assert.Equal(inOriginal[kind][0], inCopy[kind][0]);
            Assert.Equal(inCopy[kind][..2], inLast[kind][..2]);
            Assert.Distinct<string>([.. inOriginal[kind], .. inCopy[kind][1..], inLast[kind][2]]);
        });
        Assert.Equal(["10000000000000000000", "10001000000000000001", "10002000000000000002"], inLast["sequence"]);
        var topicId = original.Brokers[0].Metadata.Snapshot.Topics["hook"].Id;
        Assert.Matches($@"^@{topicId}/0/0/\d+$", inLast["inbox"][0]);

        // A producer is told the same ids as the consumer.
        using var sqs = SqsOf(last);
        var url = (await sqs.GetQueueUrlAsync(Fifo, Cancellation)).QueueUrl;
        var message = new SendMessageRequest(url, "m") { MessageGroupId = "g", MessageDeduplicationId = "d" };
        Assert.Equal("10002000000000000003", (await sqs.SendMessageAsync(message, Cancellation)).SequenceNumber);
        using var channel = ChannelOf(last);
        var published = await new Publisher.PublisherClient(channel).PublishAsync(
            new() { Topic = Events, Messages = { new PubsubMessage { Attributes = { ["a"] = "1" } } } }, Call);
        Assert.Equal(published.MessageIds, await PullAsync(last, count: 1));
    }

    [Theory]
    [InlineData("restore")]
    [InlineData("link failover")]
    public async Task StoredIdsAndRecordIds_InACopy_Stay(string steps)
    {
        var original = await _copies.StartAsync();
        using var sqs = SqsOf(original);
        using var sns = new AmazonSimpleNotificationServiceClient(
            "test", "test", Config<AmazonSimpleNotificationServiceConfig>(original.AwsUrl()));
        var url = (await sqs.CreateQueueAsync("mail", Cancellation)).QueueUrl;
        var arn = (await sqs.GetQueueAttributesAsync(url, ["QueueArn"], Cancellation)).QueueARN;
        var news = (await sns.CreateTopicAsync("news", Cancellation)).TopicArn;
        await sns.SubscribeAsync(news, "sqs", arn, Cancellation);
        var sent = await sqs.SendMessageAsync(url, "m", Cancellation);
        var notified = await sns.PublishAsync(news, "n", Cancellation);
        await original.Client.Admin.Queues.CreateAsync("plain", null, Cancellation);
        await using var producer = original.Client.CreateProducer();
        await producer.ProduceAsync(new("plain", "p"u8.ToArray()) { MessageId = "given" }, Cancellation);

        var ids = await ReadStoredAsync(await _copies.CopyAsync(original, steps));

        Assert.Equal(await ReadStoredAsync(original), ids);
        Assert.Equal(("given", sent.MessageId), (ids[0], ids[1]));
        Assert.Contains(notified.MessageId, ids[2], StringComparison.Ordinal);
    }

    /// <summary>Unlike a failover, a promotion waits for the queue's progress, in which the original is done.</summary>
    [Theory]
    [InlineData("restore")]
    [InlineData("link promote")]
    public async Task DeadLetter_InACopy_KeepsItsIdAndFindsItsOriginal(string steps)
    {
        var original = await _copies.StartAsync();
        var admin = original.Client.Admin;
        await admin.CreateTopicAsync("t", 1, cancellationToken: Cancellation);
        var once = new SubscriptionOptions { Settings = new Dictionary<string, string> { ["failures.max"] = "1" } };
        await admin.CreateSubscriptionAsync("t", "t", once, Cancellation);
        await using var endpoint = await PushEndpoint.StartAsync();
        await admin.Push.SetAsync("t", new(endpoint.Url), cancellationToken: Cancellation);
        await using var producer = original.Client.CreateProducer();
        await producer.ProduceAsync(new("t", "400"u8.ToArray()), Cancellation);
        await UntilAsync(async () => await admin.ReadDeadLettersAsync("t", Cancellation).AnyAsync(Cancellation));
        var letter = await admin.ReadDeadLettersAsync("t", Cancellation).FirstAsync(Cancellation);

        var copy = (await _copies.CopyAsync(original, steps)).Client.Admin;

        var copied = await copy.ReadDeadLettersAsync("t", Cancellation).FirstAsync(Cancellation);
        Assert.Equal(Assert.IsType<string>(letter.GetHeader(LetterHeaders.Id)), copied.GetHeader(LetterHeaders.Id));
        Assert.Equal(0, (await copy.RedriveAsync("t", new RedriveOptions(), Cancellation)).Gone);
        await copy.Push.SetAsync("t", new(endpoint.Url), cancellationToken: Cancellation);
        var failed = await endpoint.NextAsync();
        Assert.Equal(failed.Headers["webhook-id"], (await endpoint.NextAsync()).Headers["webhook-id"]);
    }

    [Fact]
    public void DerivedIds_OfATopicThatIsNoCopy_AreThoseOfEarlierReleases()
    {
        var record = new ConsumedRecord(new("t", 3), new(7), DateTimeOffset.FromUnixTimeMilliseconds(5), null, null, [])
        {
            TopicId = new("00000000-0000-0001-0000-000000000002"),
        };

        Assert.Equal("6a306445-96d6-9143-b2a3-b255aa46dd26", MessageView.IdOf(record, null));
        Assert.Equal("10000000000000000007", Sending.SequenceNumber(record.Partition, record.Offset, null));
        Assert.Equal("5571835820000000007", PubSubView.IdOf(record, null));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void GenerationOf_AfterRandomWritesAndLosses_IsThatInWhichTheRecordWasWritten(int seed)
    {
        var random = new Random(seed);
        var lineage = TopicLineage.StartingAt(Guid.NewGuid(), wasRecovered: false);
        List<List<int>> partitions = [];
        for (var generation = 0; generation < 2 * TopicLineage.CopiesMax; generation++)
        {
            partitions.Add([]);
            foreach (var (partition, log) in partitions.Index())
            {
                log.AddRange(Enumerable.Repeat(generation, random.Next(5)));
                Assert.Equal(
                    log.Select(written => Math.Max(written, generation - TopicLineage.CopiesMax)),
                    log.Select((_, offset) => lineage.GenerationOf(partition, offset)));
                var lost = Math.Min(log.Count, random.Next(4));
                log.RemoveRange(log.Count - lost, lost);
            }

            lineage = lineage.ContinuedAt(new([.. partitions.Select(static log => (long)log.Count)]));
        }
    }

    private static async Task<string[]> DeclareAsync(GatewayCluster cluster)
    {
        using var sqs = SqsOf(cluster);
        var queue = new CreateQueueRequest(Fifo) { Attributes = new() { ["FifoQueue"] = "true" } };
        await sqs.CreateQueueAsync(queue, Cancellation);
        using var channel = ChannelOf(cluster);
        await new Publisher.PublisherClient(channel).CreateTopicAsync(new() { Name = Events }, Call);
        await new Subscriber.SubscriberClient(channel)
            .CreateSubscriptionAsync(new() { Name = Work, Topic = Events, AckDeadlineSeconds = 600 }, Call);
        await cluster.Client.Admin.Queues.CreateAsync("hook", null, Cancellation);
        return [.. cluster.Brokers[0].Metadata.Snapshot.Subscriptions.Values.Select(static one => one.Topic)];
    }

    private async Task ProduceAsync(GatewayCluster cluster, string[] topics)
    {
        await using var producer = cluster.Client.CreateProducer();
        foreach (var topic in topics)
        {
            var record = new ProducerRecord(topic, "200"u8.ToArray()) { Partition = 0, Timestamp = _timestamp };
            await producer.ProduceAsync(record, Cancellation);
        }
    }

    /// <summary>Each kind of id, in the order of the records.</summary>
    private static async Task<Dictionary<string, List<string>>> ReadDerivedAsync(GatewayCluster cluster, int count)
    {
        var inbox = new RecordIdentities();
        List<string> handled = [];
        await foreach (var record in cluster.Client.ConsumeAsync(new() { Topic = "hook" }, Cancellation).Take(count))
        {
            handled.Add(await inbox.GetOfPositionAsync(cluster.Client.Access, record, Cancellation));
        }

        await using var endpoint = await PushEndpoint.StartAsync();
        await cluster.Client.Admin.Push.SetAsync("hook", new(endpoint.Url), cancellationToken: Cancellation);
        List<string> pushed = [];
        while (pushed.Count < count)
        {
            pushed.Add((await endpoint.NextAsync()).Headers["webhook-id"]);
        }

        await cluster.Client.Admin.Push.RemoveAsync("hook", Cancellation);
        var messages = await ReceiveAsync(cluster, Fifo, count);
        return new()
        {
            ["inbox"] = handled,
            ["push"] = [.. pushed.Order(StringComparer.Ordinal)],
            ["sqs"] = messages.ConvertAll(static one => one.MessageId),
            ["sequence"] = messages.ConvertAll(static one => one.Attributes["SequenceNumber"]),
            ["pubsub"] = await PullAsync(cluster, count),
        };
    }

    private static async Task<string?[]> ReadStoredAsync(GatewayCluster cluster)
    {
        var mail = await ReceiveAsync(cluster, "mail", count: 2);
        using RespClient redis = new(await RespClient.OpenAsync(cluster));
        var entries = await redis.RunAsync("XRANGE plain - +");
        Assert.Matches(@"^\[\[\d+-0 ", entries);
        using var kinesis = new AmazonKinesisClient("test", "test", Config<AmazonKinesisConfig>(cluster.AwsUrl()));
        var start = await kinesis.GetShardIteratorAsync(
            new() { StreamName = "plain", ShardId = "shardId-000000000000", ShardIteratorType = "TRIM_HORIZON" },
            Cancellation);
        var page = await kinesis.GetRecordsAsync(new() { ShardIterator = start.ShardIterator }, Cancellation);
        var factory = new ConnectionFactory { HostName = Host, Port = cluster.AmqpPort() };
        await using var connection = await factory.CreateConnectionAsync(Cancellation);
        await using var channel = await connection.CreateChannelAsync(null, Cancellation);
        var delivery = await channel.BasicGetAsync("plain", autoAck: false, Cancellation);
        return
        [
            delivery?.BasicProperties.MessageId, mail[0].MessageId, mail[1].Body, mail[1].MessageId, entries,
            Assert.Single(page.Records).SequenceNumber,
        ];
    }

    private static async Task<List<Message>> ReceiveAsync(GatewayCluster cluster, string queue, int count)
    {
        using var sqs = SqsOf(cluster);
        var request = new ReceiveMessageRequest((await sqs.GetQueueUrlAsync(queue, Cancellation)).QueueUrl)
        {
            MaxNumberOfMessages = count,
            MessageSystemAttributeNames = ["All"],
        };
        List<Message> messages = [];
        await UntilAsync(async () =>
        {
            messages.AddRange((await sqs.ReceiveMessageAsync(request, Cancellation)).Messages ?? []);
            return messages.Count == count;
        });
        return messages;
    }

    private static async Task<List<string>> PullAsync(GatewayCluster cluster, int count)
    {
        using var channel = ChannelOf(cluster);
        List<string> ids = [];
        await UntilAsync(async () =>
        {
            var pulled = await new Subscriber.SubscriberClient(channel)
                .PullAsync(new() { Subscription = Work, MaxMessages = count }, Call);
            ids.AddRange(pulled.ReceivedMessages.Select(static one => one.Message.MessageId));
            return ids.Count == count;
        });
        return ids;
    }

    private static AmazonSQSClient SqsOf(GatewayCluster cluster) =>
        new("test", "test", Config<AmazonSQSConfig>(cluster.AwsUrl()));

    private static GrpcChannel ChannelOf(GatewayCluster cluster) =>
        GrpcChannel.ForAddress($"http://{cluster.Brokers[0].Options.PubSub.Listen}");
}
