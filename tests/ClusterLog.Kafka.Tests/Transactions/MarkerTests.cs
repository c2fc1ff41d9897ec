using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Tests.Data;
using ClusterLog.Replication.Foundation.Features;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Transactions;

/// <summary><c>Kafka.EmptyMarkers</c>, for librdkafka, which stores markers' offsets even while it closes.</summary>
public sealed class MarkerTests(MarkerTests.MarkerBroker single) : IClassFixture<MarkerTests.MarkerBroker>
{
    private const int Transactions = 3;

    [Theory]
    [InlineData("classic")]
    [InlineData("consumer")]
    public async Task Close_WithPrefetchedTransactions_CommitsOnlyWhatWasReturned(string protocol)
    {
        var topic = await CreateAsync();
        string[] settings = [$"group.id={topic}", $"group.protocol={protocol}", "enable.auto.commit=true"];
        using (var closing = single.Consumer(settings))
        {
            // One fetch brings all transactions, and librdkafka queues them together.
            closing.Subscribe(topic);
            Assert.Equal("0", closing.Consume(Patience).Message.Value);
            closing.Close();
        }

        using var next = single.Consumer(settings);
        Assert.Equal(1, next.Committed([new(topic, 0)], Patience)[0].Offset.Value);
        next.Assign(new TopicPartition(topic, 0));
        Assert.Equal("1", next.Consume(Patience).Message.Value);
    }

    [Fact]
    public async Task Consumer_AtTheLastMarker_GetsTheEndOfThePartition()
    {
        var topic = await CreateAsync();
        using var consumer = single.Consumer("enable.partition.eof=true", "fetch.wait.max.ms=10");
        consumer.Assign(new TopicPartitionOffset(topic, 0, (2 * Transactions) - 2));

        var last = consumer.Consume(Patience);
        var end = consumer.Consume(Patience);

        Assert.Equal($"{Transactions - 1}", last.Message.Value);
        Assert.Equal((true, 2 * Transactions), (end.IsPartitionEOF, end.Offset.Value));
        Assert.Equal((2 * Transactions) - 1, consumer.Position(new(topic, 0)).Value);
    }

    [Theory]
    [InlineData("librdkafka", 0)]
    [InlineData("apache-kafka-java", 1)]
    public async Task Fetch_EmptiesMarkers_OnlyForLibrdkafka(string software, int controlRecords)
    {
        var topic = await CreateAsync();

        var batches = await KafkaTopics.FetchAsync(single, RawClient.Fetch(topic, offset: 1), software: software);

        var marker = new WireBatch(batches[0]);
        Assert.True(marker.IsControl && marker.HasValidCrc);
        Assert.Equal(controlRecords, marker.Count);
    }

    /// <summary>Creates a topic whose even offsets are records, each followed by its commit marker.</summary>
    private async Task<string> CreateAsync()
    {
        var topic = NewName();
        await single.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.Spoken.Highest, Cancelled);
        await single.Native.Admin.CreateTopicAsync(topic, new CreateTopicOptions { Partitions = 1 }, Cancelled);
        using var producer = single.Producer($"transactional.id={topic}", "message.timeout.ms=60000");
        producer.InitTransactions(Patience);
        for (var i = 0; i < Transactions; i++)
        {
            producer.BeginTransaction();
            await producer.ProduceAsync(topic, new() { Key = $"{i}", Value = $"{i}" }, Cancelled);
            producer.CommitTransaction(Patience);
        }

        var fetch = RawClient.Fetch(topic);
        await UntilAsync(async () => (await KafkaTopics.FetchAsync(single, fetch)).Count == 2 * Transactions);
        return topic;
    }

    public sealed class MarkerBroker : KafkaCluster
    {
        public MarkerBroker() => Size = 1;

        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client) =>
            broker.Kafka.EmptyMarkers = true;
    }
}
