using System.Collections.Concurrent;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using static ClusterLog.Kafka.Tests.Validation.ValidatedTopic;

namespace ClusterLog.Kafka.Tests.Validation;

public sealed class KafkaValidationTests(KafkaCluster cluster, SingleBroker single)
{
    [Theory]
    [InlineData("none", "all")]
    [InlineData("lz4", "all")]
    [InlineData("none", "0")]
    public async Task Produce_InvalidBatches_LeaveLaterBatchesAndOtherPartitionsAlone(string codec, string acks)
    {
        var topic = await CreateAsync(cluster, "payload", partitions: 2);
        var (numbers, errors) = (Enumerable.Range(0, 12).ToList(), new ConcurrentDictionary<int, ErrorCode>());
        var config = cluster.Config(
            $"enable.idempotence={acks == "all"}", $"acks={acks}", $"compression.type={codec}", "batch.num.messages=1");
        using var producer = new ProducerBuilder<Null, byte[]>(config).Build();

        // With acks=0, a batch that arrives during an election is lost.
        await topic.ProduceAsync([new(topic.Name, topic.Valid(-1)) { Partition = 0 }]);
        await topic.ProduceAsync([new(topic.Name, topic.Valid(-1)) { Partition = 1 }]);
        foreach (var n in numbers)
        {
            producer.Produce(
                new TopicPartition(topic.Name, 0),
                new() { Value = IsInvalid(n) ? topic.Mistyped() : topic.Valid(n) },
                report => errors[n] = report.Error.Code);
            producer.Produce(new TopicPartition(topic.Name, 1), new() { Value = topic.Valid(n) });
        }

        await UntilAsync(async () => errors.Count == 12 && (await cluster.ReadNativeAsync(topic.Name)).Length >= 24);

        Assert.Equal(
            numbers.Select(n => IsInvalid(n) && acks == "all" ? ErrorCode.InvalidRecord : ErrorCode.NoError),
            numbers.Select(n => errors[n]));
        Assert.Equal(numbers.Where(n => !IsInvalid(n)).Prepend(-1).Select(Json), await topic.ReadAsync(0));
        Assert.Equal(numbers.Prepend(-1).Select(Json), await topic.ReadAsync(1));

        static bool IsInvalid(int n) => n is 0 or 6;
    }

    [Theory]
    [InlineData("none")]
    [InlineData("gzip")]
    public async Task Produce_MixedBatchesWithoutAcks_StoreEveryValidRecordInOrder(string codec)
    {
        var topic = await CreateAsync(single, "payload");
        var config = single.Config("enable.idempotence=false", "acks=0", $"compression.type={codec}", "linger.ms=100");
        using var producer = new ProducerBuilder<Null, byte[]>(config).Build();
        await topic.ProduceAsync([new(topic.Name, topic.Valid(-1))]);

        // More runs of invalid records than a response would list.
        var numbers = Enumerable.Range(0, 1_200).ToList();
        foreach (var n in numbers)
        {
            producer.Produce(topic.Name, new() { Value = n % 3 < 2 ? topic.Mistyped() : topic.Valid(n) });
        }

        await UntilAsync(async () => (await topic.ReadAsync()).Contains(Json(numbers[^1])));
        Assert.Equal(numbers.Where(n => n % 3 == 2).Prepend(-1).Select(Json), await topic.ReadAsync());
    }

    [Fact]
    public async Task Produce_InvalidRecords_AreListedWithTheirReason()
    {
        var topic = await CreateAsync(single, "id");
        using var client = single.Connect();

        var response = await client.AskAsync<ProduceResponse>(RawClient.Produce(topic.Name, RawClient.Batch(2)));

        var refused = response.Topics[0].Partitions[0];
        Assert.Equal(KafkaError.InvalidRecord, refused.Error);
        Assert.Equal([0, 1], refused.RecordErrors.Select(static one => one.Index));
        Assert.All(
            refused.RecordErrors, one => Assert.Contains($"{topic.Name}-value", one.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task CreateTopics_WithConfluentsSettings_SetsOursAndReportsThemBack()
    {
        var name = NewName();
        using var admin = single.Admin();
        var given = new Dictionary<string, string>
        {
            ["confluent.key.schema.validation"] = "true",
            ["confluent.value.schema.validation"] = "payload",
            ["confluent.value.subject.name.strategy"] =
                "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy",
        };

        await admin.CreateTopicsAsync([new() { Name = name, Configs = given }]);

        var described = await admin.DescribeConfigsAsync([new() { Type = ResourceType.Topic, Name = name }]);
        Assert.Equal(
            given,
            described[0].Entries.Where(static one => one.Key.StartsWith("confluent.", StringComparison.Ordinal))
                .ToDictionary(static one => one.Key, static one => one.Value.Value));
        Assert.Equal(
            ["key.schema.validation=id", "schema.subject=topic-record", "schema.validation=payload"],
            (await single.Native.Admin.DescribeTopicAsync(name, Cancelled)).Config
                .Where(static one => one.Key.Contains("schema", StringComparison.Ordinal))
                .Select(static one => $"{one.Key}={one.Value}")
                .Order());
    }
}
