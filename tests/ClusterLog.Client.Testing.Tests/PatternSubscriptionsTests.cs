using ClusterLog.Protocol;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>A subscription to a pattern of topics, with real brokers.</summary>
[Trait("Category", "Sweep")]
public sealed class PatternSubscriptionsTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Work_OnTopicsThatComeAndGo_DoesEachRecordAndRedrivesWhereItCameFrom()
    {
        await using var cluster = await TestCluster.StartAsync(
            new TestClusterOptions { Brokers = 3, Topics = ["orders.eu", "orders.us", "bills.eu"], PartitionsDefault = 2 }, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateSubscriptionAsync("work", "orders.*", cancellationToken: Cancelled);
        await ProduceAsync(client, "orders.eu", "orders.us", "bills.eu");
        await using var worker = client.OpenWorker("work");
        Assert.Equal(["orders.eu", "orders.us"], TopicsOf(await ReceiveAsync(worker, 8)));

        // From its first record on, whoever was there first.
        await client.Admin.CreateTopicAsync("orders.asia", cancellationToken: Cancelled);
        await ProduceAsync(client, "orders.asia");
        var late = await ReceiveAsync(worker, 4);
        Assert.Equal(["orders.asia"], TopicsOf(late));

        // The first letters of all partitions, none of which is taken for another.
        await ProduceAsync(client, "orders.eu", "orders.us");
        await worker.RejectAsync([.. late, .. await ReceiveAsync(worker, 8)], "no", Cancelled);
        await AwaitLettersAsync(client, 12);
        Assert.Equal(new RedriveResult(12, 0), await client.Admin.RedriveAsync("work", cancellationToken: Cancelled));
        Assert.Equal(["orders.asia", "orders.eu", "orders.us"], TopicsOf(await ReceiveAsync(worker, 12)));

        await client.Admin.DeleteTopicAsync("orders.eu", Cancelled);
        await ProduceAsync(client, "orders.us");
        Assert.Equal(["orders.us"], TopicsOf(await ReceiveAsync(worker, 4)));

        // Some brokers may not have heard of it yet.
        string[] topics;
        do
        {
            topics = [.. (await client.Admin.DescribeSubscriptionAsync("work", Cancelled)).Partitions.Select(static one => one.Topic).Distinct()];
        }
        while (topics.Contains("orders.eu"));
        Assert.Equal(["orders.asia", "orders.us"], topics);
    }

    [Fact]
    public async Task Letters_OfATopicThatWasMadeAnew_AreAllThere()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["orders.eu"], PartitionsDefault = 2 }, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateSubscriptionAsync("work", "#", cancellationToken: Cancelled);
        for (var life = 1; life <= 2; life++)
        {
            await ProduceAsync(client, "orders.eu");
            await using (var worker = client.OpenWorker("work"))
            {
                await worker.RejectAsync(await ReceiveAsync(worker, 4), "no", Cancelled);
            }

            await AwaitLettersAsync(client, 4 * life);
            await client.Admin.DeleteTopicAsync("orders.eu", Cancelled);
            await client.Admin.CreateTopicAsync("orders.eu", partitions: 2, cancellationToken: Cancelled);
        }
    }

    [Fact]
    public async Task Ack_OfARecordOfATopicThatWasMadeAnew_SettlesNoneOfTheNewOne()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateSubscriptionAsync("work", "a.*", cancellationToken: Cancelled);
        var old = await LeaseInANewTopicAsync();
        await client.Admin.DeleteTopicAsync("a.1", Cancelled);
        var fresh = await LeaseInANewTopicAsync();

        await using var late = client.OpenWorker("work");
        await Assert.ThrowsAsync<LeaseLostException>(() => late.AckAsync(old, Cancelled));
        await late.AckAsync(fresh, Cancelled);

        // The same steps, so that both topics have the lease at the same place of their logs.
        async Task<List<LeasedRecord>> LeaseInANewTopicAsync()
        {
            await using var other = cluster.CreateClient();
            await other.Admin.CreateTopicAsync("a.1", partitions: 1, cancellationToken: Cancelled);
            await using (var producer = other.CreateProducer())
            {
                await producer.ProduceAsync(new ProducerRecord("a.1", null), Cancelled);
            }

            await using var worker = other.OpenWorker("work");
            var leased = await ReceiveAsync(worker, 1);

            // Without its connections the worker gives nothing back.
            await other.DisposeAsync();
            return leased;
        }
    }

    [Fact]
    public async Task Redrive_ATopicIsDeleted_BringsBackTheRecordsOfTheOthers()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["a.1", "a.2"], PartitionsDefault = 2 }, Cancelled);
        await using var client = cluster.CreateClient();
        await ProduceAsync(client, "a.1", "a.2");
        await client.Admin.CreateSubscriptionAsync("work", "a.*", cancellationToken: Cancelled);
        await using var worker = client.OpenWorker("work");
        await worker.RejectAsync(await ReceiveAsync(worker, 8), "no", Cancelled);
        await AwaitLettersAsync(client, 8);
        await client.Admin.DeleteTopicAsync("a.1", Cancelled);
        Assert.Equal(new RedriveResult(4, 4), await client.Admin.RedriveAsync("work", cancellationToken: Cancelled));
        Assert.Equal(["a.2"], TopicsOf(await ReceiveAsync(worker, 4)));
        Assert.Equal(new RedriveResult(0, 4), await client.Admin.RedriveAsync("work", new RedriveOptions { Copies = true }, Cancelled));
        Assert.Equal(4, await client.Admin.PurgeDeadLettersAsync("work", Cancelled));
    }

    [Fact]
    public async Task Create_FromTheEnd_LeavesOutWhatIsThereAndNothingElse()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["a.1", "a.2"], PartitionsDefault = 2 }, Cancelled);
        await using var client = cluster.CreateClient();
        await ProduceAsync(client, "a.1", "a.2");
        await client.Admin.CreateSubscriptionAsync("work", "a.*", new SubscriptionOptions { From = StartPosition.Latest }, Cancelled);
        await client.Admin.CreateTopicAsync("a.3", cancellationToken: Cancelled);
        await ProduceAsync(client, "a.2", "a.3");
        await using var worker = client.OpenWorker("work");
        Assert.Equal(["a.2", "a.3"], TopicsOf(await ReceiveAsync(worker, 8)));
        Assert.Empty(await worker.ReceiveAsync(1, TimeSpan.Zero, Cancelled));
    }

    [Fact]
    public async Task PeekTraceAndSeek_OnSeveralTopics_TellThemApart()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["a.1", "a.2"], PartitionsDefault = 2 }, Cancelled);
        await using var client = cluster.CreateClient();
        await ProduceAsync(client, "a.1", "a.2");
        await client.Admin.CreateSubscriptionAsync("work", "a.*", cancellationToken: Cancelled);
        var peeked = await client.Admin.PeekAsync("work", cancellationToken: Cancelled);
        Assert.Equal(["a.1", "a.2"], peeked.Select(static one => one.Record.Topic).Distinct());
        Assert.Equal(8, peeked.Count);

        await using var worker = client.OpenWorker("work");
        await worker.AckAsync(await ReceiveAsync(worker, 8), Cancelled);
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => client.Admin.TraceRecordAsync("work", 1, new Offset(0), Cancelled));
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        var events = await client.Admin.TraceRecordAsync("work", new TopicPartition("a.2", 1), new Offset(0), Cancelled);
        Assert.Equal(WorkEventKind.Acked, events[^1].Kind);

        var one = await client.Admin.SeekSubscriptionAsync("work", StartPosition.Earliest, new SeekOptions { Topic = "a.2", Partition = 1 }, Cancelled);
        Assert.Equal([new PartitionOffset(new TopicPartition("a.2", 1), new Offset(0), null)], one);
        Assert.All(await ReceiveAsync(worker, 2), static record => Assert.Equal(new TopicPartition("a.2", 1), record.Record.Partition));
        Assert.Equal(4, (await client.Admin.SeekSubscriptionAsync("work", StartPosition.Earliest, cancellationToken: Cancelled)).Count);
        Assert.Equal(["a.1", "a.2"], TopicsOf(await ReceiveAsync(worker, 8)));
    }

    [Fact]
    public async Task Seek_OfOnePartition_LeavesOutTopicsThatHaveFewer()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["a.1", "a.2"], PartitionsDefault = 2 }, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("a.3", partitions: 1, cancellationToken: Cancelled);
        await client.Admin.CreateSubscriptionAsync("work", "a.*", cancellationToken: Cancelled);
        var places = await client.Admin.SeekSubscriptionAsync("work", StartPosition.Earliest, new SeekOptions { Partition = 1 }, Cancelled);
        Assert.Equal([new("a.1", 1), new TopicPartition("a.2", 1)], places.Select(static place => place.Partition));
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => client.Admin.SeekSubscriptionAsync("work", StartPosition.Earliest, new SeekOptions { Partition = 2 }, Cancelled));
        Assert.Equal(ErrorCode.UnknownPartition, error.Code);
    }

    [Theory]
    [InlineData("orders.e*", "* and # only as whole words at character 1; found 'e*'")]
    [InlineData("a,,b", "a pattern at character 3; found none")]
    public async Task Create_ToWhatIsNoPattern_FailsInWords(string pattern, string expected)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Cancelled);
        await using var client = cluster.CreateClient();
        foreach (var from in new[] { StartPosition.Earliest, StartPosition.Latest })
        {
            var error = await Assert.ThrowsAsync<ClusterLogException>(
                () => client.Admin.CreateSubscriptionAsync("work", pattern, new SubscriptionOptions { From = from }, Cancelled));
            Assert.Equal(ErrorCode.InvalidArgument, error.Code);
            Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        }
    }

    /// <summary>Two records to each of two partitions, of each topic.</summary>
    private static async Task ProduceAsync(ClusterLogClient client, params string[] topics)
    {
        await using var producer = client.CreateProducer();
        foreach (var topic in topics)
        {
            for (var i = 0; i < 4; i++)
            {
                await producer.ProduceAsync(new ProducerRecord(topic, BitConverter.GetBytes(i)) { Partition = i % 2 }, Cancelled);
            }
        }
    }

    /// <summary>Exactly so many records, whenever they come.</summary>
    private static async Task<List<LeasedRecord>> ReceiveAsync(Worker worker, int count)
    {
        var records = new List<LeasedRecord>();
        while (records.Count < count)
        {
            records.AddRange(await worker.ReceiveAsync(count - records.Count, cancellationToken: Cancelled));
        }

        return records;
    }

    private static IEnumerable<string> TopicsOf(IEnumerable<LeasedRecord> records) =>
        records.Select(static record => record.Record.Topic).Distinct().Order();

    private static async Task AwaitLettersAsync(ClusterLogClient client, int count)
    {
        while ((await client.Admin.ListDeadLettersAsync(Cancelled)).Single(static one => one.Subscription == "work").Count != count)
        {
            await Task.Delay(20, Cancelled);
        }
    }
}
