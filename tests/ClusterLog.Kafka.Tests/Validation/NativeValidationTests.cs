using System.Text;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Features.Validation;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using static ClusterLog.Kafka.Tests.Validation.ValidatedTopic;
using NativeClient = ClusterLog.Broker.Tests.Native.RawClient;

namespace ClusterLog.Kafka.Tests.Validation;

public sealed class NativeValidationTests(KafkaCluster cluster, SingleBroker single)
{
    [Theory]
    [InlineData("id", CompressionType.None)]
    [InlineData("id", CompressionType.Zstd)]
    [InlineData("payload", CompressionType.None)]
    public async Task Produce_InvalidRecordsInPipelinedBatches_FailAloneAndTheOthersAreStoredOnceInOrder(
        string mode, CompressionType compression)
    {
        var topic = await CreateAsync(cluster, mode);
        var foreign = await RegisterAsync(cluster, NewName());
        var numbers = Enumerable.Range(0, 400).ToList();
        var options = new ProducerOptions { BatchBytesMax = 2048, Compression = compression };

        var errors = await topic.ProduceAsync(numbers.Select(n => new ProducerRecord(topic.Name, ValueOf(n))), options);

        Assert.Equal(numbers.Where(IsInvalid), numbers.Where(n => errors[n] is not null));
        Assert.Equal(numbers.Where(n => !IsInvalid(n)).Select(Json), await topic.ReadAsync());
        Assert.All(errors.OfType<ClusterLogException>(), error =>
        {
            Assert.Equal(ErrorCode.SchemaViolation, error.Code);
            Assert.False(error.IsTransient || error.IsOutcomeUnknown);
            Assert.Contains($"subject '{topic.Name}-value'", error.Message, StringComparison.Ordinal);
        });
        Assert.Contains($"schema id {foreign.Id} ", errors[0]!.Message, StringComparison.Ordinal);
        Assert.Contains(mode == "id" ? "no schema id" : "JSON", errors[1]!.Message, StringComparison.Ordinal);

        static bool IsInvalid(int n) => n % 150 < 2;

        byte[] ValueOf(int n) => (n % 150) switch
        {
            0 => Frame(foreign.Id, Json(n)),
            1 => "plain text"u8.ToArray(),
            _ => topic.Valid(n),
        };
    }

    [Fact]
    public async Task Produce_MoreViolationsThanOneErrorLists_FailsEachOfThem()
    {
        var topic = await CreateAsync(single, "id");
        var numbers = Enumerable.Range(0, 3 * BatchCheck.ViolationsMax).ToList();

        var errors = await topic.ProduceAsync(
            numbers.Select(n => new ProducerRecord(topic.Name, n % 2 == 0 ? topic.Valid(n) : "x"u8.ToArray())),
            new() { Linger = TimeSpan.FromMinutes(1), DeliveryTimeout = TimeSpan.FromMinutes(3) });

        Assert.Equal(numbers.Select(static n => n % 2 == 0), errors.Select(static error => error is null));
        Assert.Equal(numbers.Where(static n => n % 2 == 0).Select(Json), await topic.ReadAsync());
    }

    [Theory]
    [InlineData("id", "+++++--")]
    [InlineData("payload", "++++-+-")]
    public async Task Produce_EachWayToNameASchema_IsCheckedByTheMode(string mode, string expected)
    {
        var topic = await CreateAsync(single, mode);
        var bare = new ProducerRecord(topic.Name, Encoding.UTF8.GetBytes(Json(1)));
        byte[] guid = [1, .. topic.Schema.Guid.ToByteArray(bigEndian: true)];

        var errors = await topic.ProduceAsync(
        [
            bare with { Headers = [new(SchemaPayload.ValueHeader, guid)] },
            bare with { Headers = [RecordHeader.Text(SchemaPayload.ValueHeader, $"{topic.Schema.Id}")] },
            bare with { Headers = [RecordHeader.Text(SchemaPayload.ValueHeader, $"{topic.Schema.Guid}")] },
            bare with { Key = "tombstone"u8.ToArray(), Value = null },
            bare with { Value = topic.Mistyped() },
            bare,
            bare with { Headers = [RecordHeader.Text(SchemaPayload.ValueHeader, $"{Guid.NewGuid()}")] },
        ]);

        Assert.Equal(expected, Outcomes(errors));
    }

    [Fact]
    public async Task Produce_WithKeyValidation_ChecksKeysThatArePresent_AndRefusesADeletedVersion()
    {
        var topic = await CreateAsync(single, "off");
        var schema = await RegisterAsync(single, $"{topic.Name}-key");
        await topic.ConfigureAsync("key.schema.validation", "payload");
        var keyless = new ProducerRecord(topic.Name, "any value"u8.ToArray());
        var keyed = keyless with { Key = Frame(schema.Id, Json(1)) };

        var errors = await topic.ProduceAsync([keyless, keyed, keyless with { Key = topic.Valid(1) }]);
        await single.Native.Admin.Schemas.DeleteSubjectAsync(schema.Subject, cancellationToken: Cancelled);

        Assert.Equal("++-", Outcomes(errors));
        Assert.StartsWith("The key ", errors[2]!.Message, StringComparison.Ordinal);
        Assert.Equal("-", Outcomes(await topic.ProduceAsync([keyed])));
    }

    [Theory]
    [InlineData("record", "+--")]
    [InlineData("topic-record", "-+-")]
    public async Task Produce_WithARecordStrategy_NeedsTheSubjectOfTheRecordName(string strategy, string expected)
    {
        var (topic, name) = (await CreateAsync(single, "id"), $"acme.{NewName()}");
        var byRecord = await RegisterAsync(single, name, title: name);
        var byBoth = await RegisterAsync(single, $"{topic.Name}-{name}", title: name);
        await topic.ConfigureAsync("schema.subject", strategy);
        int[] ids = [byRecord.Id, byBoth.Id, topic.Schema.Id];

        var errors = await topic.ProduceAsync(ids.Select(id => new ProducerRecord(topic.Name, Frame(id, Json(1)))));

        Assert.Equal(expected, Outcomes(errors));
    }

    [Fact]
    public async Task Produce_AvroAndProtobuf_AreNamedByTheirRecordOrMessage_AndTheirPayloadIsChecked()
    {
        const string Avro = """{"type":"record","name":"acme.Count","fields":[{"name":"total","type":"int"}]}""";
        const string Proto = """syntax = "proto3"; package acme; message A {} message B { string text = 1; }""";
        var (topic, schemas) = (await CreateAsync(single, "payload"), single.Native.Admin.Schemas);
        await topic.ConfigureAsync("schema.subject", "topic-record");
        var avro = await schemas.RegisterAsync(
            $"{topic.Name}-acme.Count", new(SchemaFormat.Avro, Avro), cancellationToken: Cancelled);
        var proto = await schemas.RegisterAsync(
            $"{topic.Name}-acme.B", new(SchemaFormat.Protobuf, Proto), cancellationToken: Cancelled);

        // The message indexes 2, 2 select B, and 0 selects A.
        byte[][] values =
        [
            [.. Frame(avro.Id, ""), 14],
            [.. Frame(avro.Id, "")],
            [.. Frame(proto.Id, ""), 2, 2, 10, 1, 65],
            [.. Frame(proto.Id, ""), 2, 2, 10, 1, 255],
            [.. Frame(proto.Id, ""), 0],
        ];
        var errors = await topic.ProduceAsync(values.Select(value => new ProducerRecord(topic.Name, value)));

        Assert.Equal("+-+--", Outcomes(errors));
        Assert.Contains("total", errors[1]!.Message, StringComparison.Ordinal);
        Assert.Contains("text", errors[3]!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Produce_AnIdThatWasJustRegistered_IsAcceptedByEveryLeader()
    {
        var topic = await CreateAsync(cluster, "id", partitions: 3);
        await using var producer = cluster.Native.CreateProducer(new() { Linger = TimeSpan.Zero });
        for (var n = 0; n < 5; n++)
        {
            var schema = await RegisterAsync(cluster, topic.Schema.Subject);
            var record = new ProducerRecord(topic.Name, Frame(schema.Id, Json(n)));
            await Task.WhenAll(Enumerable.Range(0, 3)
                .Select(partition => producer.ProduceAsync(record with { Partition = partition }, Cancelled)));
        }

        Assert.Equal(15, (await cluster.ReadNativeAsync(topic.Name)).Length);
    }

    [Fact]
    public async Task Produce_OnTheWire_RefusesWithACodeThatReleasesKnow_ButAcknowledgesARetry()
    {
        var topic = await CreateAsync(single, "off");
        await using var client = await NativeClient.OpenAsync(single.Hosts[0].ClientEndPoint, Cancelled);
        var stored = RawFrames.Batch(producerId: 1L << 40, epoch: 0, sequence: 0, "old");
        await client.ProduceAsync(topic.Name, 0, stored);
        await topic.ConfigureAsync("schema.validation", "payload");

        var retry = await client.ProduceAsync(topic.Name, 0, stored);
        var refused = await client.TryAskAsync(
            RawFrames.Produce(topic.Name, 0, RawFrames.Batch(Json(1), """{"n":"text"}""")));

        Assert.Equal((0, true), (retry.BaseOffset, retry.Duplicate));
        Assert.Equal(ErrorCode.InvalidBatch, refused.Error);
        Assert.Equal((1, 1), refused.Failure.Violations.Select(static one => (one.First, one.Count)).Single());
        Assert.Matches(
            $@"record 1 of 2 .* topic '{topic.Name}' \(subject '{topic.Name}-value', schema id {topic.Schema.Id}\):"
            + @".*\bn\b",
            refused.Failure.Message);
        Assert.Contains(single.Warnings, line => line.Contains("Refused a record", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Commit_WithAnInvalidRecord_FailsAsAWhole_AndTheNextTransactionCommits()
    {
        var topic = await CreateAsync(single, "payload");
        await using var producer = single.Native.CreateTransactionalProducer(topic.Name);

        var error = await Assert.ThrowsAnyAsync<ClusterLogException>(
            () => CommitAsync(topic.Valid(1), topic.Mistyped(), topic.Valid(2)));
        await CommitAsync(topic.Valid(3));

        Assert.Equal(ErrorCode.SchemaViolation, error.Code);
        Assert.Equal([Json(3)], await topic.ReadAsync());

        async Task CommitAsync(params byte[][] values)
        {
            await using var transaction = await producer.BeginTransactionAsync(Cancelled);
            foreach (var value in values)
            {
                await transaction.EnqueueAsync(new ProducerRecord(topic.Name, value), Cancelled);
            }

            await transaction.CommitAsync(Cancelled);
        }
    }

    [Fact]
    public async Task TryPassAsync_ManyCallers_ShareBarriersThatStartAfterTheirBatchArrived()
    {
        var (time, passes) = (TimeProvider.System, 0);
        var barrier = new PacedBarrier(() => Task.FromResult(Interlocked.Increment(ref passes) > 0), time);
        var before = time.GetTimestamp() - 1;

        await Task.WhenAll(Enumerable.Range(0, 1000).Select(_ => barrier.TryPassAsync(before)));
        Assert.Equal(1, passes);

        Assert.True(await barrier.TryPassAsync(time.GetTimestamp()));
        Assert.Equal(2, passes);
    }

    private static string Outcomes(ClusterLogException?[] errors) => string.Concat(errors.Select(
        static error => error is null ? "+" : error.Code == ErrorCode.SchemaViolation ? "-" : error.Message));
}
