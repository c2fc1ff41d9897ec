using ClusterLog.Client.Metadata;
using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests.Queues;

/// <summary>A subscription <c>p</c> to the topics <c>p.*</c>, which come and go, with two brokers.</summary>
public sealed class PatternTests : IAsyncDisposable
{
    private const int HangsAfterMs = 60_000;

    private readonly FakeCluster _cluster = new(2);
    private readonly FakeSubscription _subscription;
    private readonly ClusterLogClient _client;

    public PatternTests()
    {
        _subscription = _cluster.Subscriptions["p"] = new FakeSubscription(new CreateSubscriptionRequest("p", "p.*", [], [], 0));
        _client = _cluster.CreateClient();
    }

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Receive_RecordsOfSeveralTopics_GivesAndSettlesEachOnce()
    {
        // With the same partitions and offsets in each.
        string[] topics = ["p.a", "p.b", "p.c"];
        await ProduceAsync(10, topics);
        await ProduceAsync(10, "other");
        await using var worker = _client.OpenWorker("p");
        var records = new List<LeasedRecord>();
        while (await worker.ReceiveAsync(4, TimeSpan.Zero, Cancelled) is { Count: > 0 } received)
        {
            records.AddRange(received);
        }

        Assert.Equal(topics, records.Select(static record => record.Record.Topic).Distinct().Order());
        Assert.Equal(30, records.Select(static record => (record.Record.Partition, record.Record.Offset)).Distinct().Count());
        await worker.AckAsync(records, Cancelled);
        Assert.All(topics, topic => Assert.Equal(5, _subscription.Queue(1, topic).Acked.Count));
    }

    [Fact]
    public async Task Receive_WhileNoTopicIsThere_GivesNoneAndGetsRecordsOfTheFirst()
    {
        await using var worker = _client.OpenWorker("p");
        Assert.Empty(await worker.ReceiveAsync(1, TimeSpan.Zero, Cancelled));
        var receiving = worker.ReceiveAsync(1, TimeSpan.FromMinutes(5), Cancelled);
        await ProduceAsync(1, "p.late");
        Assert.Equal("p.late", Assert.Single(await receiving).Record.Topic);

        // Who does not wait hears of what was there, too.
        await ProduceAsync(1, "p.later");
        Assert.Equal("p.later", Assert.Single(await worker.ReceiveAsync(1, TimeSpan.Zero, Cancelled)).Record.Topic);
    }

    [Fact]
    public async Task Receive_ATopicIsDeleted_GoesOnWithTheOthers()
    {
        await ProduceAsync(2, "p.a", "p.b");
        await using var worker = _client.OpenWorker("p");
        var records = new List<LeasedRecord>();
        while (records.Count < 4)
        {
            records.AddRange(await worker.ReceiveAsync(9, cancellationToken: Cancelled));
        }

        lock (_cluster.Gate)
        {
            _cluster.Topics.Remove("p.a");
        }

        _cluster.SignalChange();
        Assert.Empty(await worker.ReceiveAsync(9, TimeSpan.Zero, Cancelled));
        await ProduceAsync(1, "p.b");
        Assert.Equal("p.b", Assert.Single(await worker.ReceiveAsync(9, cancellationToken: Cancelled)).Record.Topic);

        // Of both partitions: each that is given up must not keep the other waiting.
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => worker.AckAsync(records, Cancelled));
        Assert.Equal(ErrorCode.UnknownTopic, error.Code);
        Assert.Equal([1, 1], new[] { 0, 1 }.Select(partition => _subscription.Queue(partition, "p.b").Acked.Count));
    }

    [Fact]
    public async Task Ack_TheTopicWasMadeAnewWithFewerPartitions_Fails()
    {
        await ProduceAsync(2, "p.a");
        await using var access = new ClusterAccess(_client.Options);
        await using var worker = new Worker(access, "p", new WorkerOptions());
        var records = new List<LeasedRecord>();
        while (records.Count < 2)
        {
            records.AddRange(await worker.ReceiveAsync(9, cancellationToken: Cancelled));
        }

        _cluster.AddTopic("p.a");
        await access.Metadata.RefreshAsync();
        var gone = records.Single(static record => record.Record.Partition.Partition == 1);
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => worker.AckAsync([gone], Cancelled));
        Assert.Equal(ErrorCode.UnknownPartition, error.Code);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Receive_ATopicIsDeletedWhileItWaits_EndsAllTheSame()
    {
        await ProduceAsync(0, "p.a", "p.b");
        await using var worker = _client.OpenWorker("p");
        var receiving = worker.ReceiveAsync(1, TimeSpan.FromMilliseconds(500), Cancelled);
        await _cluster.WaitUntilAsync(() => _subscription.Receives.Count >= 2);
        lock (_cluster.Gate)
        {
            _cluster.Topics.Remove("p.a");
        }

        _cluster.SignalChange();
        Assert.Empty(await receiving);
    }

    [Fact]
    public async Task Receive_TheSubscriptionIsDeleted_Fails()
    {
        await ProduceAsync(1, "p.a");
        await using var worker = _client.OpenWorker("p");
        await worker.ReceiveAsync(1, cancellationToken: Cancelled);
        lock (_cluster.Gate)
        {
            _cluster.Subscriptions.Remove("p");
        }

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => worker.ReceiveAsync(1, TimeSpan.FromMinutes(5), Cancelled));
        Assert.Equal(ErrorCode.UnknownSubscription, error.Code);
    }

    [Fact]
    public async Task Receive_TwoTopicsWithMuchToDo_TakesTurns()
    {
        // Their other partitions have nothing, and so are always asked first.
        await using var cluster = new FakeCluster();
        cluster.Subscriptions["p"] = _subscription;
        cluster.AddTopic("p.a", 2);
        cluster.AddTopic("p.b", 2);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        for (var i = 0; i < 20; i++)
        {
            await producer.ProduceAsync(new ProducerRecord(i % 2 == 0 ? "p.a" : "p.b", Text.Bytes("v")) { Partition = 0 }, Cancelled);
        }

        await using var worker = client.OpenWorker("p", new WorkerOptions { InFlightMax = 1 });
        var topics = new List<string>();
        for (var i = 0; i < 6; i++)
        {
            var received = await worker.ReceiveAsync(1, cancellationToken: Cancelled);
            topics.Add(received[0].Record.Topic);
            await worker.AckAsync(received, Cancelled);
        }

        Assert.Equal(3, topics.Count(static topic => topic == "p.a"));
    }

    [Fact]
    public async Task Create_FromTheEnd_SendsOffsetsOfTheTopicsThatThereAre()
    {
        await ProduceAsync(3, "q.a", "q.b");
        await _client.Admin.CreateSubscriptionAsync("q", "q.*", new SubscriptionOptions { From = StartPosition.Latest }, Cancelled);
        var created = _cluster.Subscriptions["q"];
        Assert.Equal(["q.a", "q.b"], created.TopicStarts.Select(static start => start.Topic));
        Assert.All(created.TopicStarts, static start => Assert.Equal([2, 1], start.Starts));
        Assert.Empty(created.Starts);

        var described = await _client.Admin.DescribeSubscriptionAsync("q", Cancelled);
        Assert.Equal(
            [("q.a", 0), ("q.a", 1), ("q.b", 0), ("q.b", 1)], described.Partitions.Select(static one => (one.Topic, one.Partition)));
        Assert.All(described.Partitions, static one => Assert.Equal(0, one.Ready));
        Assert.Empty(described.Unanswered);
        lock (_cluster.Gate)
        {
            _cluster.Topics["q.b"][0].LeaderId = 0;
        }

        Assert.Equal([new TopicPartition("q.b", 0)], (await _client.Admin.DescribeSubscriptionAsync("q", Cancelled)).Unanswered);
    }

    /// <summary>So many records to each topic, in turns to its two partitions.</summary>
    private async Task ProduceAsync(int count, params string[] topics)
    {
        await using var producer = _client.CreateProducer();
        foreach (var topic in topics)
        {
            lock (_cluster.Gate)
            {
                if (!_cluster.Topics.ContainsKey(topic))
                {
                    _cluster.AddTopic(topic, 2);
                }
            }

            for (var i = 0; i < count; i++)
            {
                await producer.ProduceAsync(new ProducerRecord(topic, Text.Bytes($"{i}")) { Partition = i % 2 }, Cancelled);
            }
        }

        _cluster.SignalChange();
    }
}
