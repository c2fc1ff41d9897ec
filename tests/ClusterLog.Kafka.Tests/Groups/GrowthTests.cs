using System.Collections.Concurrent;
using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Kafka.Data;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using ErrorCode = ClusterLog.Protocol.ErrorCode;

namespace ClusterLog.Kafka.Tests.Groups;

/// <summary>Growing a topic under groups and workers. A group and its topic have the same name.</summary>
public sealed class GrowthTests(GrowthTests.QuickBroker cluster) : IClassFixture<GrowthTests.QuickBroker>
{
    private Client.Admin Admin => cluster.Native.Admin;

    [Theory]
    [InlineData("range")]
    [InlineData("cooperative-sticky")]
    [InlineData("consumer")]
    [Trait("Category", "Sweep")]
    public async Task Grow_UnderAKafkaGroup_WithholdsTheChildUntilTheParentIsCommitted(string strategy)
    {
        var name = await cluster.CreateTopicAsync();
        await Admin.ResetGroupAsync(name, new() { Topic = name, Create = true, To = StartPosition.Latest }, Cancelled);
        await ProduceAsync(name, 0, "a", "b");
        using var consumer = Subscribe(name, strategy, "auto.offset.reset=latest");
        var first = consumer.Consume(Patience);

        await Admin.GrowTopicAsync(name, 2, cancellationToken: Cancelled);
        await ProduceAsync(name, 1, "c");

        await UntilAsync(async () => await WaitOfAsync(name, 1) == new ParentWait(0, new(2)));
        var second = consumer.Consume(Patience);
        Assert.Equal([0], consumer.Assignment.Select(one => one.Partition.Value));
        consumer.Commit(second);
        var third = consumer.Consume(Patience);
        Assert.Equal(["a", "b", "c"], new[] { first, second, third }.Select(one => one.Message.Value));
        Assert.Null(await WaitOfAsync(name, 1));
    }

    [Theory]
    [InlineData("range")]
    [InlineData("consumer")]
    public async Task NewGroup_WithoutCommits_GetsAllPartitionsAtOnceAndKeepsThem(string strategy)
    {
        var name = await cluster.CreateTopicAsync();
        await ProduceAsync(name, 0, "a", "b");
        await Admin.GrowTopicAsync(name, 2, cancellationToken: Cancelled);
        using var consumer = Subscribe(name, strategy);

        var first = consumer.Consume(Patience);
        Assert.Equal(2, consumer.Assignment.Count);
        consumer.Commit(first);
        await ProduceAsync(name, 1, "c");

        string?[] rest = [consumer.Consume(Patience).Message.Value, consumer.Consume(Patience).Message.Value];
        Assert.Equal(["b", "c"], rest.Order());
        Assert.Null(await WaitOfAsync(name, 1));
    }

    [Fact]
    public async Task Grow_UnderAClassicGroupWithoutCommits_DoesNotRebalanceIt()
    {
        var name = await cluster.CreateTopicAsync();
        await ProduceAsync(name, 0, "first");
        using var consumer = Subscribe(name, "range");
        consumer.Consume(Patience);

        await Admin.GrowTopicAsync(name, 2, cancellationToken: Cancelled);

        // A rebalance would begin at the next heartbeat, and read "first" again.
        for (var heartbeats = 0; heartbeats < 10; heartbeats++)
        {
            await ProduceAsync(name, 0, "next");
            Assert.Equal("next", consumer.Consume(Patience).Message.Value);
            Assert.Null(consumer.Consume(100));
        }
    }

    [Fact]
    public async Task NewGroup_ThatReadsParentsFirst_WaitsWithoutACommitAndSkipsNothing()
    {
        var name = await CreateGrownAsync();
        await SetParentsFirstAsync(name, "true");
        using var consumer = Subscribe(name, "cooperative-sticky");

        var first = consumer.Consume(Patience);

        // Asking for the parent's end says nothing about where the group starts.
        consumer.QueryWatermarkOffsets(first.TopicPartition, Patience);
        Assert.Equal(new ParentWait(0, new(1)), await WaitOfAsync(name, 1));
        consumer.Commit(first);
        Assert.Equal(("parent", "child"), (first.Message.Value, consumer.Consume(Patience).Message.Value));
    }

    [Fact]
    public async Task GroupWithoutCommits_WhoseWaitEnds_IsRebalancedToGetTheChild()
    {
        var name = await CreateGrownAsync();
        await SetParentsFirstAsync(name, "true");
        using var consumer = Subscribe(name, "cooperative-sticky");
        Assert.Equal("parent", consumer.Consume(Patience).Message.Value);

        await SetParentsFirstAsync(name, "false");

        Assert.Equal("child", consumer.Consume(Patience)?.Message.Value);
    }

    [Theory]
    [InlineData("cooperative-sticky")]
    [InlineData("consumer")]
    [Trait("Category", "Sweep")]
    public async Task Grow_UnderAGroupAtTheEndThatNeverCommits_StartsTheChildAtItsFirstRecord(string strategy)
    {
        var name = await cluster.CreateTopicAsync();
        using var consumer = Subscribe(
            name, strategy, "auto.offset.reset=latest", "topic.metadata.refresh.interval.ms=200");
        await UntilAsync(async () =>
        {
            await ProduceAsync(name, 0, "live");
            return consumer.Consume(20) is not null;
        });

        await Admin.GrowTopicAsync(name, 2, cancellationToken: Cancelled);
        await ProduceAsync(name, 1, "child");

        await UntilAsync(() => consumer.Consume(50)?.Message.Value == "child");
        var group = await Admin.DescribeGroupAsync(name, Cancelled);
        Assert.All(group.Partitions, one => Assert.Null(one.CommittedOffset));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task NewGroup_ThatStartsAtTheEnd_GetsEveryPartitionWithoutACommitAndReplaysNothing()
    {
        var name = await CreateGrownAsync();
        using var consumer = Subscribe(name, "range", "auto.offset.reset=latest");

        await UntilAsync(() =>
        {
            Assert.Null(consumer.Consume(50));
            return consumer.Assignment.Count == 2;
        });

        var group = await Admin.DescribeGroupAsync(name, Cancelled);
        Assert.All(group.Partitions, one => Assert.Null(one.CommittedOffset));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Group_ThatSkippedTheParentAndIsResetWhilePaused_WaitsAgain()
    {
        var name = await CreateGrownAsync();
        await using var consumer = new PollingConsumer(
            cluster, name, name, "range", $"client.id={name}", "auto.offset.reset=latest");
        await UntilAsync(() => consumer.Assignment.Count == 2);
        await Admin.PauseGroupAsync(name, Cancelled);

        await Admin.ResetGroupAsync(name, new() { Topic = name, To = StartPosition.Earliest }, Cancelled);

        await UntilAsync(async () => await WaitOfAsync(name, 1) == new ParentWait(0, new(1)));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Group_ThatNoLongerCommits_GetsTheChildFromItsStartAfterTheTimeout()
    {
        await using var impatient = new QuickBroker { CommitTimeout = TimeSpan.FromMilliseconds(500) };
        await impatient.InitializeAsync();
        var tests = new GrowthTests(impatient);
        var name = await impatient.CreateTopicAsync();
        await tests.Admin.ResetGroupAsync(
            name, new() { Topic = name, Create = true, To = StartPosition.Latest }, Cancelled);
        await tests.ProduceAsync(name, 0, "parent");
        await tests.Admin.GrowTopicAsync(name, 2, cancellationToken: Cancelled);
        await tests.ProduceAsync(name, 1, "child");

        using var consumer = tests.Subscribe(name, "range", "auto.offset.reset=latest");

        await UntilAsync(() => consumer.Consume(50)?.Message.Value == "child");
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Group_ThatCommitsBeforeATransactionMarker_GetsTheChild()
    {
        var name = await cluster.CreateTopicAsync();
        await Admin.ResetGroupAsync(name, new() { Topic = name, Create = true, To = StartPosition.Latest }, Cancelled);
        using var producer = cluster.Producer($"transactional.id={name}", "message.timeout.ms=60000");
        producer.InitTransactions(Patience);
        producer.BeginTransaction();
        await producer.ProduceAsync(name, new() { Value = "parent" }, Cancelled);
        await Admin.GrowTopicAsync(name, 2, cancellationToken: Cancelled);
        producer.CommitTransaction();
        await ProduceAsync(name, 1, "child");
        await Admin.GrowTopicAsync(name, 4, cancellationToken: Cancelled);
        await ProduceAsync(name, 2, "behind the marker");
        using var consumer = Subscribe(name, "cooperative-sticky");

        var first = consumer.Consume(Patience);
        consumer.Commit(first);

        Assert.Equal("parent", first.Message.Value);
        string?[] rest = [consumer.Consume(Patience).Message.Value, consumer.Consume(Patience).Message.Value];
        Assert.Equal(["behind the marker", "child"], rest.Order());
    }

    [Theory]
    [InlineData("")]
    [InlineData("kind = 'wanted'")]
    public async Task Grow_UnderAWorkerWithKeyOrder_HoldsTheChildUntilTheParentIsAcknowledged(string filter)
    {
        var name = await cluster.CreateTopicAsync();
        var settings = new Dictionary<string, string> { ["order"] = "key", ["filter"] = filter };
        await Admin.CreateSubscriptionAsync(name, name, new SubscriptionOptions { Settings = settings }, Cancelled);
        await ProduceAsync(name, 0, "wanted");
        await using var worker = cluster.Native.OpenWorker(name);
        var first = Assert.Single(await worker.ReceiveAsync(10, Patience, Cancelled));
        if (filter.Length > 0)
        {
            await ProduceAsync(name, 0, "unwanted");
        }

        await Admin.GrowTopicAsync(name, 2, cancellationToken: Cancelled);
        await ProduceAsync(name, 1, "wanted");

        Assert.Empty(await worker.ReceiveAsync(10, TimeSpan.FromMilliseconds(600), Cancelled));
        Assert.Equal([null, new(0, new(filter.Length > 0 ? 2 : 1))], await WaitsOfSubscriptionAsync(name));
        await worker.AckAsync([first], Cancelled);
        var second = Assert.Single(await worker.ReceiveAsync(10, Patience, Cancelled));
        Assert.Equal(1, second.Record.Partition.Partition);
        Assert.Equal([null, null], await WaitsOfSubscriptionAsync(name));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Subscription_WhoseParentHasOnlyAbortedRecords_ShowsNoWait()
    {
        var name = await cluster.CreateTopicAsync();
        var settings = new Dictionary<string, string> { ["order"] = "key" };
        await Admin.CreateSubscriptionAsync(name, name, new SubscriptionOptions { Settings = settings }, Cancelled);
        using var producer = cluster.Producer($"transactional.id={name}", "message.timeout.ms=60000");
        producer.InitTransactions(Patience);
        producer.BeginTransaction();
        await producer.ProduceAsync(name, new() { Value = "aborted" }, Cancelled);
        await Admin.GrowTopicAsync(name, 2, cancellationToken: Cancelled);
        await UntilAsync(async () => await WaitsOfSubscriptionAsync(name) is [null, { Offset.Value: 1 }]);

        producer.AbortTransaction();

        await UntilAsync(async () => await WaitsOfSubscriptionAsync(name) is [null, null]);
    }

    [Fact]
    public async Task Subscription_WithoutWorkers_ShowsOnlyTheWaitsThatAWorkerWouldMeet()
    {
        var name = await cluster.CreateTopicAsync(2);
        var settings = new Dictionary<string, string> { ["order"] = "key" };
        await Admin.CreateSubscriptionAsync(name, name, new SubscriptionOptions { Settings = settings }, Cancelled);
        await ProduceAsync(name, 0, "unfinished");

        await Admin.GrowTopicAsync(name, 4, cancellationToken: Cancelled);
        await Admin.GrowTopicAsync(name, 8, cancellationToken: Cancelled);

        // Partition 6 has an empty parent, so the wait names the ancestor that has the record.
        ParentWait forFirst = new(0, new(1));
        await UntilAsync(async () => (await WaitsOfSubscriptionAsync(name)).Count == 8);
        Assert.Equal(
            [null, null, forFirst, null, forFirst, null, forFirst, null], await WaitsOfSubscriptionAsync(name));
    }

    [Fact]
    public async Task Grow_OnTheOnlyBroker_KeepsTheConnectionOfAClientThatWouldExit()
    {
        var name = await cluster.CreateTopicAsync();
        var errors = new ConcurrentQueue<Confluent.Kafka.ErrorCode>();
        using var kcat = new ProducerBuilder<string?, string?>(cluster.Config("client.software.name=librdkafka"))
            .SetErrorHandler((_, error) => errors.Enqueue(error.Code))
            .Build();
        await kcat.ProduceAsync(name, new() { Value = "" }, Cancelled);

        await Admin.GrowTopicAsync(name, 2, cancellationToken: Cancelled);

        await kcat.ProduceAsync(name, new() { Value = "" }, Cancelled);
        Assert.Empty(errors);
    }

    [Fact]
    public async Task Grow_ToNoMultiple_IsRefused()
    {
        var name = await cluster.CreateTopicAsync(2);

        var refusal = await Assert.ThrowsAsync<ClusterLogException>(
            () => Admin.GrowTopicAsync(name, 3, cancellationToken: Cancelled));

        Assert.Equal(ErrorCode.InvalidPartitionCount, refusal.Code);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Grow_OfATieredTopic_MakesANewGroupReadTheRemoteRecordsFirst()
    {
        var name = await cluster.CreateTopicAsync();
        Dictionary<string, string> tiered = new() { ["remote.storage"] = "true", ["local.retention.bytes"] = "4KiB" };
        await Admin.AlterTopicAsync(name, tiered, Cancelled);
        var count = 0;
        await FillUntilTieredAsync(0);
        await Admin.GrowTopicAsync(name, 2, cancellationToken: Cancelled);
        await FillUntilTieredAsync(1);

        await using var consumer = cluster.Native.JoinGroup(new() { Group = name, Topics = [name] });
        var records = await consumer.ConsumeAsync(Cancelled).Take(count).ToArrayAsync(Cancelled);

        var numbers = records.Select(one => int.Parse(one.Value!.Value.Span, null));
        Assert.Equal(Enumerable.Range(0, count), numbers);

        Task FillUntilTieredAsync(int partition) => UntilAsync(async () =>
        {
            await ProduceAsync(name, partition, $"{count++}".PadLeft(2_000, '0'));
            const long FirstLocalOffset = -4;
            var request = new ListOffsetsRequest(-1, 0, [new(name, [new(partition, -1, FirstLocalOffset)])]);
            using var client = cluster.Connect();
            return (await client.AskAsync<ListOffsetsResponse>(request)).Topics[0].Partitions[0].Offset > 0;
        });
    }

    private async Task<string> CreateGrownAsync()
    {
        var name = await cluster.CreateTopicAsync();
        await ProduceAsync(name, 0, "parent");
        await Admin.GrowTopicAsync(name, 2, cancellationToken: Cancelled);
        await ProduceAsync(name, 1, "child");
        return name;
    }

    private IConsumer<string?, string?> Subscribe(string name, string strategy, params string[] settings)
    {
        string[] protocol = strategy == "consumer"
            ? ["group.protocol=consumer"]
            : [$"partition.assignment.strategy={strategy}", "heartbeat.interval.ms=100"];
        var consumer = cluster.Consumer([$"group.id={name}", $"client.id={name}", .. protocol, .. settings]);
        consumer.Subscribe(name);
        return consumer;
    }

    private async Task<ParentWait?> WaitOfAsync(string name, int partition) =>
        (await Admin.DescribeGroupAsync(name, Cancelled)).Partitions
            .SingleOrDefault(one => one.Partition.Partition == partition)?.Wait;

    private async Task SetParentsFirstAsync(string name, string value)
    {
        using var admin = cluster.Admin();
        ConfigEntry entry = new()
        {
            Name = "consumer.parents.first", Value = value, IncrementalOperation = AlterConfigOpType.Set,
        };
        ConfigResource group = new() { Type = ResourceType.Group, Name = name };
        await admin.IncrementalAlterConfigsAsync(new() { [group] = [entry] });
    }

    private async Task<List<ParentWait?>> WaitsOfSubscriptionAsync(string name) =>
        [.. (await Admin.DescribeSubscriptionAsync(name, Cancelled)).Partitions.Select(one => one.Wait)];

    private async Task ProduceAsync(string topic, int partition, params string[] values)
    {
        await using var producer = cluster.Native.CreateProducer();
        foreach (var value in values.Select(Encoding.UTF8.GetBytes))
        {
            var record = new ProducerRecord(topic, value) { Key = "key"u8.ToArray(), Partition = partition };
            await producer.ProduceAsync(record with { Headers = [new("kind", value)] }, Cancelled);
        }
    }

    /// <summary>One broker whose growths take little time. By default, a group's wait never times out.</summary>
    public sealed class QuickBroker : KafkaCluster
    {
        public QuickBroker() => Size = 1;

        public TimeSpan CommitTimeout { get; init; } = TimeSpan.FromHours(1);

        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
        {
            broker.Topics.GrowthQuietTime = TimeSpan.FromMilliseconds(100);
            broker.Groups.ParentCommitTimeout = CommitTimeout;
            broker.Storage.SegmentFlushBytes = 1;
            broker.Storage.SegmentFlushInterval = TimeSpan.Zero;
            broker.TieredStorage.Location = Path.Combine(Folder, "objects");
        }
    }
}
