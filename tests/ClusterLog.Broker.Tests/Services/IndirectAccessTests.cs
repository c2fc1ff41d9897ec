using System.Text;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Broker.Tests.Services.Queues;
using ClusterLog.Client;
using ClusterLog.Client.Spool;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Services;

public sealed class IndirectAccessTests(GuardedBroker broker) : IClassFixture<GuardedBroker>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Listings_ShowOnlyWhatMayBeDescribed()
    {
        await broker.NewQueueAsync("seen", "seen");
        await broker.GrantAsync("Read Topic seen", "Read Subscription seen", "Describe Group g");
        await using var user = await broker.OpenAsync("u");
        MetadataResponse[] listings =
        [
            await user.AskAsync<MetadataRequest, MetadataResponse>(new(null)),
            await user.AskAsync<MetadataRequest, MetadataResponse>(new(null) { Subscription = "#" }),
            (await user.AskAsync<WatchMetadataRequest, WatchMetadataResponse>(new(0, 0, null, [], 0))).Metadata,
        ];
        Assert.All(listings, listing => Assert.Equal("seen", Assert.Single(listing.Topics).Name));
        Assert.Equal("seen", Assert.Single((await user.AskAsync<DescribeSubscriptionsRequest, DescribeSubscriptionsResponse>(new([]))).Subscriptions).Name);
        Assert.Empty((await user.AskAsync<DescribeGroupRequest, DescribeGroupResponse>(new("g", 0))).Offsets);
        Assert.All((await user.AskAsync<MetadataRequest, MetadataResponse>(new(["t", "none"]))).Topics, one => Assert.Equal(ErrorCode.AccessDenied, one.Error));
    }

    [Fact]
    public async Task CreateTopic_WithoutDescribe_ReturnsOnlyItsCounts()
    {
        await broker.GrantAsync("Create Topic blind");
        await using var client = broker.Client("u");
        var topic = await client.Admin.CreateTopicAsync("blind", 2, cancellationToken: Token);
        Assert.Equal((2, 1), (topic.Partitions.Count, topic.ReplicaCount));
        Assert.All(topic.Partitions, static partition => Assert.Null(partition.Leader));
    }

    [Fact]
    public async Task InternalTopic_IsNotOpenedByAWildcard()
    {
        await broker.GrantAsync("All Topic *");
        await using var user = await broker.OpenAsync("u");
        Assert.Equal(ErrorCode.AccessDenied, (await user.AskAsync<FetchRequest, FetchResponse>(RawFrames.Fetch("__audit", 0, 0))).Partitions[0].Error);
    }

    [Fact]
    public async Task ProducerId_OfAnotherUser_NeitherFencesNorSuppressesRecords()
    {
        await broker.NewQueueAsync("ids", "ids", records: 0);
        await broker.GrantAsync("All Topic ids");
        await using RawClient owner = await broker.OpenAsync("root"), other = await broker.OpenAsync("u");
        var id = (await owner.AskAsync<InitProducerRequest, InitProducerResponse>(new("p"))).ProducerId;
        await owner.ProduceAsync("ids", 0, RawFrames.Batch(id, 0, 0, "a"));
        await other.ProduceAsync("ids", 0, RawFrames.Batch(id, 9, 0, "other"));
        var stored = (await other.AskAsync<FetchRequest, FetchResponse>(RawFrames.Fetch("ids", 0, 0))).Partitions[0].Batches[0];
        Assert.True(RecordBatchHeader.TryRead(stored.FirstSpan, out var header));
        Assert.Equal(ErrorCode.AccessDenied, (await other.TryAskAsync(RawFrames.Produce("ids", 0, RawFrames.Batch(header.ProducerId, 0, 1, "x")))).Error);
        Assert.False((await owner.ProduceAsync("ids", 0, RawFrames.Batch(id, 0, 1, "b"))).Duplicate);
        Assert.True((await owner.ProduceAsync("ids", 0, RawFrames.Batch(id, 0, 1, "b"))).Duplicate);
        broker.Host.Options.Authorization.Mode = Broker.Foundation.Options.AuthorizationMode.Audit;
        await using var anonymous = await broker.OpenAsync(null);
        var retried = await anonymous.TryAskAsync(RawFrames.Produce("ids", 0, RawFrames.Batch(id, 0, 0, "a")));
        broker.Host.Options.Authorization.Mode = Broker.Foundation.Options.AuthorizationMode.Enforce;
        Assert.Equal(ErrorCode.MetadataNotAvailable, retried.Error);
        Assert.Equal(["a", "other", "b"], await owner.ReadAllAsync("ids", 0));
    }

    [Fact]
    public async Task Lease_OfAnotherUser_CannotBeSettled()
    {
        await broker.NewQueueAsync("jobs", "jobs");
        await broker.GrantAsync("Read Topic jobs", "Read Subscription jobs");
        await using RawClient owner = await broker.OpenAsync("root"), other = await broker.OpenAsync("u");
        var lease = (await owner.AskAsync<ReceiveRequest, ReceiveResponse>(new("jobs", [new("jobs", [0])], -1, 20_000, 1, 1000))).Leases[0];
        var ack = new SettleRequest("jobs", "jobs", 0, 0, [new(lease.Offset, 1, lease.Token, SettleVerb.Ack, 0, "")]);
        Assert.Equal(ErrorCode.AccessDenied, (await other.TryAskAsync(ack)).Error);
        Assert.Equal([ErrorCode.None], (await owner.AskAsync<SettleRequest, SettleResponse>(ack)).Errors);
    }

    [Fact]
    public async Task LongPolls_AfterARevocation_DeliverNothing()
    {
        await broker.NewQueueAsync("late", "late", records: 0);
        await broker.GrantAsync("Read Topic late", "Read Subscription late");
        await using RawClient root = await broker.OpenAsync("root"), user = await broker.OpenAsync("u");
        await user.SendAsync(101, RawFrames.Fetch("late", 0, 0, minBytes: 1, waitMs: 30_000));
        await user.SendAsync(102, new ReceiveRequest("late", [new("late", [0])], -1, 30_000, 1, 1000));
        await user.AskAsync<DescribeTopicRequest, DescribeTopicResponse>(new("late"));
        await broker.GrantAsync();
        await root.ProduceAsync("late", 0, RawFrames.Batch("x"));
        var replies = new[] { (await user.ReceiveAsync())!, (await user.ReceiveAsync())! }.ToDictionary(reply => reply.Id);
        Assert.Equal(ErrorCode.AccessDenied, replies[101].Body<FetchResponse>().Partitions[0].Error);
        Assert.Equal(ErrorCode.AccessDenied, replies[102].Error);
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    public async Task ReplyTopic_NeedsTheRequestersRight(CompressionType compression)
    {
        await broker.GrantAsync("Write Topic t", "Read Topic replies", "Read Topic payments");
        await using var client = broker.Client("u");
        await using var producer = client.CreateProducer(new() { Compression = compression });
        Assert.Equal(ErrorCode.AccessDenied, (await Assert.ThrowsAsync<ClusterLogException>(() => SendAsync("payments"))).Code);
        await SendAsync("replies");

        async Task SendAsync(string topic) => await producer.ProduceAsync(
            new ProducerRecord("t", new byte[10_000]) { Headers = [new("clusterlog.reply.topic", Encoding.UTF8.GetBytes(topic))] }, Token);
    }

    [Fact]
    public async Task Producer_FollowsGrantsAndRevocations()
    {
        await using var client = broker.Client("u");
        await using var producer = client.CreateProducer();
        for (var round = 0; round < 2; round++)
        {
            await broker.GrantAsync();
            Assert.Equal(ErrorCode.AccessDenied, (await Assert.ThrowsAsync<ClusterLogException>(SendAsync)).Code);
            await broker.GrantAsync("Write Topic t");
            await SendAsync();
        }

        async Task SendAsync() => await producer.ProduceAsync(new ProducerRecord("t", new byte[1]), Token);
    }

    [Fact]
    public async Task Spool_Denied_KeepsItsRecordsUntilTheRightIsGranted()
    {
        await broker.NewQueueAsync("spooled", "spooled", records: 0);
        await broker.GrantAsync("Write Topic spooled");
        await using var client = broker.Client("u");
        var folder = Path.Combine(Path.GetDirectoryName(broker.Host.Options.DataDirectory)!, "spool");
        await using var spool = await ProducerSpool.OpenAsync(client, new() { Directory = folder }, Token);
        await spool.AppendAsync(new("spooled", "a"u8.ToArray()), Token);
        await spool.DrainAsync(Token);

        await broker.GrantAsync();
        await spool.AppendAsync(new("spooled", "b"u8.ToArray()), Token);
        await TestQueue.UntilAsync(() => Task.FromResult(
            spool.GetStatus().Error is ClusterLogException { Code: ErrorCode.AccessDenied }));
        Assert.Equal(1, spool.GetStatus().Pending);

        await broker.GrantAsync("Write Topic spooled");
        await spool.DrainAsync(Token);
        await using var root = await broker.OpenAsync("root");
        Assert.Equal(["a", "b"], await root.ReadAllAsync("spooled", 0));
    }

    [Fact]
    public async Task Transaction_OfALoggedInUser_CommitsRecordsAndAcks()
    {
        await broker.NewQueueAsync("own", "own");
        await broker.GrantAsync(
            "Write TransactionalId own", "Write Topic own", "Read Topic own", "Read Subscription own");
        await using var client = broker.Client("u");
        await using var producer = client.CreateTransactionalProducer("own");
        await using var worker = client.OpenWorker("own");
        await using var transaction = await producer.BeginTransactionAsync(Token);
        transaction.Ack(worker, Assert.Single(await worker.ReceiveAsync(1, cancellationToken: Token)));
        await transaction.EnqueueAsync(new("own"), Token);
        await transaction.CommitAsync(Token);
        var next = Assert.Single(await worker.ReceiveAsync(9, cancellationToken: Token));
        Assert.Equal(new Offset(1), next.Record.Offset);
    }

    [Fact]
    public async Task ProducerId_IssuedByTheFirstRelease_IsDenied()
    {
        await broker.GrantAsync("Write Topic t");
        await using var user = await broker.OpenAsync("u");
        var reply = await user.TryAskAsync(RawFrames.Produce("t", 0, RawFrames.Batch(7, 0, 0, "x")));
        Assert.Equal(ErrorCode.AccessDenied, reply.Error);
    }
}
