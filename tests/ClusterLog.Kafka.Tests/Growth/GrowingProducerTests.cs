using System.Collections.Concurrent;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Growth;

/// <summary>What Kafka's clients notice of a growth. KafkaJS is the one without a name.</summary>
public sealed class GrowingProducerTests(GrowingProducerTests.PatientBroker cluster, GrowingCluster three)
    : IClassFixture<GrowingProducerTests.PatientBroker>, IClassFixture<GrowingCluster>
{
    private const string Java = "apache-kafka-java";
    private const int StaleBatchRecords = 20;

    private static long _lastProducerId;

    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData("kafka-python", true)]
    [InlineData("librdkafka", true)]
    [InlineData(Java, false)]
    public async Task Grow_UnderAProducerThatCannotBeHurried_NeitherClosesNorRefusesNorWaitsForIt(
        string software, bool isIdempotent)
    {
        var name = await cluster.CreateTopicAsync();
        using var producer = await ConnectAsync(software);
        await ProduceAsync(producer, name, isIdempotent);

        await BeginGrowthAsync(name);
        await ProduceAsync(producer, name, isIdempotent);

        var age = AgeOf(name);
        Assert.Equal(age.Watched, age.Quiet);
        await SplitAsync(name);
        await ProduceAsync(producer, name, isIdempotent);
    }

    [Fact]
    public async Task Grow_UnderAProducerWithoutAcks_KeepsItsConnectionSoThatNothingIsLost()
    {
        var name = await cluster.CreateTopicAsync();
        using var producer = await ConnectAsync(Java);
        await producer.SendAsync(RawClient.Produce(name, RawClient.Batch(), acks: 0));
        await UntilAsync(async () => await EndOfAsync() == 1);

        await BeginGrowthAsync(name);

        await producer.SendAsync(RawClient.Produce(name, RawClient.Batch(), acks: 0));
        await UntilAsync(async () => await EndOfAsync() == 2 + StaleBatchRecords);

        async Task<long> EndOfAsync()
        {
            using var client = cluster.Connect();
            var fetched = await client.AskAsync<FetchResponse>(RawClient.Fetch(name), version: 12);
            return fetched.Topics[0].Partitions[0].HighWatermark;
        }
    }

    [Fact]
    public async Task Grow_UnderAJavaProducerThatMissedIt_WaitsForItsBatchesAndClosesItsConnection()
    {
        var name = await cluster.CreateTopicAsync();
        await BeginGrowthAsync(name);
        using var producer = await ConnectAsync(Java);

        await ProduceAsync(producer, name, isIdempotent: true);

        var age = AgeOf(name);
        Assert.True(age.Quiet < age.Watched);
        await Assert.ThrowsAnyAsync<IOException>(() => UntilAsync(async () =>
        {
            await ProduceAsync(producer, name, isIdempotent: true);
            return false;
        }));
    }

    [Fact]
    public async Task Grow_UnderABusyJavaProducer_AsksForAPauseAndAnswersEveryRequestThatHasBegun()
    {
        var name = await cluster.CreateTopicAsync();
        using var producer = await ConnectAsync(Java);
        await ProduceAsync(producer, name, isIdempotent: true);

        // Each write ends in the middle of a request, so the connection is never idle.
        var frame = producer.Prepare(StaleBatch(name, isIdempotent: true));
        await producer.WriteAsync(frame[..10]);
        await BeginGrowthAsync(name);
        await UntilAsync(async () =>
        {
            var rest = frame[10..];
            frame = producer.Prepare(StaleBatch(name, isIdempotent: true));
            await producer.WriteAsync([.. rest, .. frame[..10]]);
            return (await producer.ReceiveAsync<ProduceResponse>()).ThrottleMs > 0;
        });
        await producer.WriteAsync(frame[10..]);

        Assert.Equal(KafkaError.None, (await producer.ReceiveAsync<ProduceResponse>()).Topics[0].Partitions[0].Error);
        await Assert.ThrowsAnyAsync<IOException>(producer.ReadFrameAsync);
    }

    [Theory]
    [InlineData(Java, true)]
    [InlineData("", false)]
    [InlineData("librdkafka", false)]
    public async Task Grow_UnderAWaitingFetch_AnswersItAndClosesOnlyForJava(string software, bool closes)
    {
        var name = await cluster.CreateTopicAsync();
        using var consumer = await ConnectAsync(software);
        await consumer.AskAsync<FetchResponse>(RawClient.Fetch(name), version: 12);

        // It waits for more than the batch that BeginGrowthAsync writes.
        await consumer.SendAsync(RawClient.Fetch(name, waitMs: 60_000) with { MinBytes = 50_000 }, version: 12);

        await BeginGrowthAsync(name);
        using var producer = await ConnectAsync("");
        await producer.AskAsync<ProduceResponse>(RawClient.Produce(name, RawClient.Batch(bytes: 100_000)));

        await consumer.ReceiveAsync<FetchResponse>();
        if (closes)
        {
            await Assert.ThrowsAnyAsync<IOException>(consumer.ReadFrameAsync);
        }
        else
        {
            Assert.Equal(0, (await consumer.AskAsync<FetchResponse>(RawClient.Fetch(name), version: 12)).ThrottleMs);
        }
    }

    [Theory]
    [InlineData("", new[] { 1 })]
    [InlineData("kafka-python", new[] { 1 })]
    [InlineData("librdkafka", new[] { 1, -1 })]
    [InlineData(Java, new[] { 1, -1 })]
    public async Task Metadata_DuringAGrowth_ListsClosedPartitionsOnlyToClientsThatKeepTheirBatches(
        string software, int[] leaders)
    {
        var name = await cluster.CreateTopicAsync();
        using var client = await ConnectAsync(software);

        await BeginGrowthAsync(name);

        Assert.Equal(leaders, await LeadersAsync(client, name));
        await SplitAsync(name);
        await UntilAsync(async () => await LeadersAsync(client, name) is [1, 1]);
    }

    [Fact]
    public async Task Produce_ToAPartitionThatIsAboutToOpen_IsHeldAndNotRefused()
    {
        var name = await cluster.CreateTopicAsync();
        using var producer = await ConnectAsync("");
        await BeginGrowthAsync(name);
        var child = cluster.Services[1].Metadata.Snapshot.Topics[name].Partitions[1];
        await UntilAsync(() => !cluster.Services[1].Leaders.LeaderOf(child.Group).Leader.IsNone);

        await producer.SendAsync(new ProduceRequest(null, -1, 60_000, [new(name, [new(1, RawClient.Batch())])]));
        await SplitAsync(name);

        Assert.Equal(KafkaError.None, (await producer.ReceiveAsync<ProduceResponse>()).Topics[0].Partitions[0].Error);
    }

    [Fact]
    public async Task Grow_UnderAnIdleIdempotentLibrdkafka_MakesItLearnTheCountAndLeavesItAConnection()
    {
        var name = await three.CreateTopicAsync(3);
        using var observer = three.Connect();
        await UntilAsync(async () =>
            await LeadersAsync(observer, name) is var leaders && leaders.Min() > 0 && leaders.Distinct().Count() > 1);
        var errors = new ConcurrentQueue<ErrorCode>();
        using var kcat = new ProducerBuilder<string?, string?>(
                three.Config("client.software.name=librdkafka", "enable.idempotence=true"))
            .SetErrorHandler((_, error) => errors.Enqueue(error.Code))
            .Build();
        for (var partition = 0; partition < 3; partition++)
        {
            await kcat.ProduceAsync(new Confluent.Kafka.TopicPartition(name, partition), new(), Cancelled);
        }

        await three.GrowAsync(name, 6);

        // Without the closed connection, it would ask again after five minutes.
        var key = 0;
        await UntilAsync(async () =>
            (await kcat.ProduceAsync(name, new() { Key = $"{key++}", Value = "" }, Cancelled)).Partition >= 3);
        Assert.DoesNotContain(ErrorCode.Local_AllBrokersDown, errors);
    }

    /// <summary>For partition 0, with keys of which some move when the topic grows.</summary>
    private static ProduceRequest StaleBatch(string name, bool isIdempotent) => RawClient.Produce(
        name,
        isIdempotent
            ? RawClient.Batch(StaleBatchRecords, producer: Interlocked.Increment(ref _lastProducerId), sequence: 0)
            : RawClient.Batch(StaleBatchRecords));

    private static async Task ProduceAsync(RawClient producer, string name, bool isIdempotent)
    {
        var response = await producer.AskAsync<ProduceResponse>(StaleBatch(name, isIdempotent));
        Assert.Equal(KafkaError.None, response.Topics[0].Partitions[0].Error);
    }

    private static async Task<int[]> LeadersAsync(RawClient client, string name)
    {
        var request = new MetadataRequest([new(Guid.Empty, name)], false, false, false);
        var response = await client.AskAsync<MetadataResponse>(request);
        return [.. response.Topics[0].Partitions.Select(static partition => partition.Leader)];
    }

    private async Task<RawClient> ConnectAsync(string software)
    {
        var client = cluster.Connect();
        await client.AskAsync<ApiVersionsResponse>(new ApiVersionsRequest(software, "1"));
        return client;
    }

    /// <summary>Grows the topic to two partitions, and waits until an idle Java producer is disconnected.</summary>
    private async Task BeginGrowthAsync(string name)
    {
        using var witness = await ConnectAsync(Java);
        await ProduceAsync(witness, name, isIdempotent: true);
        await ChangeAsync(new AddPartitionsCommand(name, 2, []) { KeepsOrder = true });
        await Assert.ThrowsAnyAsync<IOException>(witness.ReadFrameAsync);
    }

    private Task SplitAsync(string name) => ChangeAsync(new SplitPartitionsCommand(name, 2, [(0, 0)]));

    private async Task ChangeAsync(MetadataCommand command) =>
        await cluster.Services[1].MetadataService.ChangeAsync(command, "The topic has changed", Patience, Cancelled);

    private (long Watched, long Quiet) AgeOf(string name)
    {
        var services = cluster.Services[1];
        return services.StaleWrites.AgeOf(services.Metadata.Snapshot.Topics[name].Partitions[0].Group);
    }

    /// <summary>One broker whose growths stay pending until the test splits the parent.</summary>
    public sealed class PatientBroker : KafkaCluster
    {
        public PatientBroker() => Size = 1;

        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client) =>
            broker.Topics.GrowthQuietTime = TimeSpan.FromMinutes(1);
    }
}
