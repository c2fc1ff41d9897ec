using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>Records above the brokers' default limits, with default client options.</summary>
[Trait("Category", "Sweep")]
public sealed class LargeRecordTests
{
    private const string Topic = "t";
    private const string Jobs = "jobs";
    private const int MiB = 1 << 20;

    private static readonly byte[] Value = RandomBytes(16 * MiB);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Produce_WhileAFollowerWithTheSmallestLimitsIsDown_IsCaughtUpAndRecovered()
    {
        await using var cluster = await StartAsync(3, static options =>
        {
            TestCluster.UseFsync(options);
            if (options.BrokerId == 3)
            {
                (options.Limits.FrameBytesMax, options.Limits.RecordBytesMax) = (64 << 10, 1 << 10);
                (options.Limits.PeerFrameBytesMax, options.Limits.PeerOutboundBytesMax) = (2 * MiB, 2 * MiB);
                options.Storage.WalFileBytes = MiB;
            }
        });
        await using var client = await ConnectAsync(cluster);
        await using var producer = client.CreateProducer();
        await cluster.StopBrokerAsync(3);
        await producer.ProduceAsync(Large(), Cancelled);
        await cluster.StartBrokerAsync(3, Cancelled);

        // Broker 3 is needed for the majority, so it has both records afterwards.
        await cluster.StopBrokerAsync(1);
        await producer.ProduceAsync(Small(), Cancelled);
        await cluster.StopBrokerAsync(2);
        await cluster.StopBrokerAsync(3, abruptly: true);
        await cluster.StartBrokerAsync(3, Cancelled);
        await cluster.StartBrokerAsync(1, Cancelled);

        var records = await ReadAsync(client, Topic, count: 2);
        AssertLarge(records[0]);
        Assert.Equal(1, records[1].Value!.Value.Length);
    }

    [Fact]
    public async Task Reject_LargeRecord_IsDeadLetteredAndRedrivenWhole()
    {
        await using var cluster = await StartAsync(3, TestCluster.KeepLeaders);
        await using var client = await ConnectAsync(cluster);
        await SubscribeAsync(client, failuresMax: 5);
        await using var producer = client.CreateTransactionalProducer("tx");
        await using (var transaction = await producer.BeginTransactionAsync(Cancelled))
        {
            await transaction.EnqueueAsync(Large(), Cancelled);
            await transaction.CommitAsync(Cancelled);
        }

        await using var worker = client.OpenWorker(Jobs);
        var leased = await worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Cancelled);
        AssertLarge(Assert.Single(leased).Record);
        await worker.RejectAsync(leased, "no", Cancelled);
        AssertLarge((await ReadAsync(client, "dead", count: 1))[0]);

        await client.Admin.RedriveAsync(Jobs, cancellationToken: Cancelled);
        AssertLarge(Assert.Single(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Cancelled)).Record);
    }

    [Fact]
    public async Task Produce_AboveTheTopicsLimit_FailsAloneUntilTheLimitIsRaised()
    {
        await using var cluster = await StartAsync(1);
        await using var client = await ConnectAsync(cluster, limit: "default");
        await using var producer = client.CreateProducer(new() { Compression = CompressionType.Lz4 });
        Task<DeliveryReport>[] sent =
            [.. new[] { Small(), Large(), Small() }.Select(record => producer.ProduceAsync(record, Cancelled))];
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => sent[1]);
        Assert.Equal(ErrorCode.RecordTooLarge, error.Code);
        Assert.Equal((0, 1), ((await sent[0]).Offset.Value, (await sent[2]).Offset.Value));

        // This producer leaves the limit to the broker.
        await using var trusting = client.CreateProducer(new() { RecordBytesMax = 32 * MiB });
        sent = [.. new[] { Small(), Large(), Small() }.Select(record => trusting.ProduceAsync(record, Cancelled))];
        error = await Assert.ThrowsAsync<ClusterLogException>(() => sent[1]);
        Assert.Equal(ErrorCode.RecordTooLarge, error.Code);
        Assert.Equal((2, 3), ((await sent[0]).Offset.Value, (await sent[2]).Offset.Value));

        await using var other = cluster.CreateClient();
        await other.Admin.AlterTopicAsync(Topic, Limit("17MiB"), Cancelled);
        sent = [.. new[] { Small(), Large(), Small() }.Select(record => producer.ProduceAsync(record, Cancelled))];
        Assert.Equal([4L, 5, 6], (await Task.WhenAll(sent)).Select(static report => report.Offset.Value));
    }

    [Fact]
    public async Task Read_ByAClientThatDoesNotKnowLargeRecords_FailsOnlyThatRecord()
    {
        await using var cluster = await StartAsync(1);
        await using var client = await ConnectAsync(cluster);
        await SubscribeAsync(client, failuresMax: 1);
        await using var producer = client.CreateProducer();
        await Task.WhenAll(new[] { Small(), Large(), Small() }.Select(one => producer.ProduceAsync(one, Cancelled)));

        await using var raw = await cluster.OpenRawAsync(1, Cancelled);
        foreach (var (offset, code) in new[] { (0, ErrorCode.None), (1, ErrorCode.FrameTooLarge), (2, ErrorCode.None) })
        {
            var answer = await raw.AskAsync<FetchRequest, FetchResponse>(RawFrames.Fetch(Topic, 0, offset));
            var fetched = Assert.Single(answer.Partitions);
            Assert.Equal((code, code == ErrorCode.None ? 1 : 0), (fetched.Error, fetched.Batches.Count));
        }

        await using var limited = new ClusterLogClient(new()
        {
            Bootstrap = client.Options.Bootstrap,
            FrameBytesMax = 7 * MiB,
        });
        await using var worker = limited.OpenWorker(Jobs);
        List<long> offsets = [];
        while (offsets.Count < 2)
        {
            var leased = await worker.ReceiveAsync(3, TimeSpan.FromMinutes(1), Cancelled);
            offsets.AddRange(leased.Select(static one => one.Record.Offset.Value));
        }

        Assert.Equal([0, 2], offsets);
        AssertLarge((await ReadAsync(client, "dead", count: 1))[0]);
    }

    [Fact]
    public async Task ProduceAndFetch_ByMoreClientsThanTheBudgetsHold_AllSucceed()
    {
        // Each budget holds one large frame.
        await using var cluster = await StartAsync(1, static options =>
            (options.Limits.BytesBufferedMax, options.Limits.BytesWaitingMax) = (24 * MiB, 24 * MiB));
        await using var client = await ConnectAsync(cluster);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
        {
            await using var own = cluster.CreateClient();
            await using var producer = own.CreateProducer();
            await producer.ProduceAsync(Large(), Cancelled);
        }));
        await Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
        {
            await using var own = cluster.CreateClient();
            Assert.All(await ReadAsync(own, Topic, count: 4), AssertLarge);
        }));
    }

    private static async Task<TestCluster> StartAsync(int brokers, Action<BrokerOptions>? configure = null)
    {
        var cluster = await TestCluster.StartAsync(brokers, Cancelled, configure);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Compatibility, Cancelled);
        return cluster;
    }

    private static async Task<ClusterLogClient> ConnectAsync(TestCluster cluster, string limit = "17MiB")
    {
        var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync(Topic, new() { Partitions = 1, Config = Limit(limit) }, Cancelled);
        return client;
    }

    private static async Task SubscribeAsync(ClusterLogClient client, int failuresMax)
    {
        await client.Admin.CreateTopicAsync("dead", new() { Partitions = 1 }, Cancelled);
        var config = new Dictionary<string, string>
        {
            [SubscriptionSetting.DeadLetterTopic] = "dead",
            [SubscriptionSetting.FailuresMax] = $"{failuresMax}",
        };
        await client.Admin.CreateSubscriptionAsync(Jobs, Topic, new() { Settings = config }, Cancelled);
    }

    private static Dictionary<string, string> Limit(string limit) => new() { [TopicSetting.MaxRecordBytes] = limit };

    private static async Task<List<ConsumedRecord>> ReadAsync(ClusterLogClient client, string topic, int count) =>
        await client.ConsumeAsync(new ConsumeOptions { Topic = topic, From = StartPosition.Earliest }, Cancelled)
            .Take(count).ToListAsync(Cancelled);

    private static ProducerRecord Small() => new(Topic, new byte[1]);

    private static ProducerRecord Large() => new(Topic, Value) { Headers = [new("h", Value.AsMemory(0, 128 << 10))] };

    private static void AssertLarge(ConsumedRecord record)
    {
        Assert.True(record.Value!.Value.Span.SequenceEqual(Value));
        Assert.Equal(128 << 10, record.Headers.Single(static header => header.Name == "h").Value!.Value.Length);
    }

    private static byte[] RandomBytes(int count)
    {
        var bytes = new byte[count];
        new Random(1).NextBytes(bytes);
        return bytes;
    }
}
