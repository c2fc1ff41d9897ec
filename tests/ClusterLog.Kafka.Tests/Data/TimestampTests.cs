using System.Globalization;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Client;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Transactions;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using RecordHeader = ClusterLog.Protocol.Batches.RecordHeader;
using TimestampType = Confluent.Kafka.TimestampType;

namespace ClusterLog.Kafka.Tests.Data;

public sealed class TimestampTests(SingleBroker cluster)
{
    private long Now => cluster.Services[1].Clock.LatestMs;

    [Fact]
    public async Task Produce_WithAppendTime_GivesEveryReaderTheBrokersTime_AndEarlierRecordsKeepTheirs()
    {
        var topic = await cluster.CreateTopicAsync();
        using var client = cluster.Connect();
        var (_, _, id, _) = await client.AskAsync<InitProducerIdResponse>(
            new InitProducerIdRequest(null, 0, -1, -1));
        var earlier = await ProduceAsync(client, topic, RawClient.Batch());
        await ConfigureAsync(topic, "timestamp.type", "append");
        await using var native = cluster.Native.CreateProducer(new() { Compression = CompressionType.Zstd });
        var start = Now;

        var first = await ProduceAsync(client, topic, RawClient.Batch(2, producer: id, sequence: 0));
        await UntilAsync(() => Now > first.AppendTimeMs);
        var retry = await ProduceAsync(client, topic, RawClient.Batch(2, producer: id, sequence: 0));
        await native.ProduceAsync(new(topic, new byte[5000]) { Timestamp = DateTimeOffset.UnixEpoch }, Cancelled);
        await ConfigureAsync(topic, "timestamp.type", "create");

        Assert.Equal((-1, 0), (earlier.AppendTimeMs, earlier.LogStartOffset));
        Assert.InRange(first.AppendTimeMs, start, Now);
        Assert.Equal((1, first.AppendTimeMs), (retry.BaseOffset, retry.AppendTimeMs));
        var read = Array.ConvertAll(cluster.Read(topic, 4), static one => one.Message.Timestamp);
        var times = Array.ConvertAll(read, static one => one.UnixTimestampMs);
        Assert.Equal([1000, first.AppendTimeMs, first.AppendTimeMs], times[..3]);
        Assert.InRange(times[3], first.AppendTimeMs, Now);
        Assert.Equal(TimestampType.CreateTime, read[0].Type);
        Assert.All(read[1..], static one => Assert.Equal(TimestampType.LogAppendTime, one.Type));
        var natively = await cluster.ReadNativeAsync(topic);
        Assert.Equal(times, natively.Select(static one => one.Timestamp.ToUnixTimeMilliseconds()));
        var lookup = new ListOffsetsRequest(-1, 0, [new(topic, [new(0, -1, start)])], TimeoutMs: 90_000);
        var found = (await client.AskAsync<ListOffsetsResponse>(lookup)).Topics[0].Partitions[0];
        Assert.Equal((1, first.AppendTimeMs), (found.Offset, found.Timestamp));
    }

    [Fact]
    public async Task Produce_BeyondTheTimestampLimits_FailsThoseRecords_ButNotARetryOfAStoredBatch()
    {
        var topic = await cluster.CreateTopicAsync();
        using var client = cluster.Connect();
        var (_, _, id, _) = await client.AskAsync<InitProducerIdResponse>(
            new InitProducerIdRequest(null, 0, -1, -1));
        await ProduceAsync(client, topic, RawClient.Batch(producer: id, sequence: 0));
        await ConfigureAsync(topic, "timestamp.before.max", "1h");
        await ConfigureAsync(topic, "timestamp.after.max", "1h");
        await using var native = cluster.Native.CreateProducer(new() { Linger = TimeSpan.FromMilliseconds(50) });
        var now = DateTimeOffset.FromUnixTimeMilliseconds(Now);
        Client.RecordHeader[] letter =
            [new("clusterlog.failed.topic", null), new("clusterlog.failed.offset", null)];

        var retry = await ProduceAsync(client, topic, RawClient.Batch(producer: id, sequence: 0));
        var refused = await ProduceAsync(client, topic, RawClient.Batch(2));
        var errors = await Task.WhenAll(SendAsync(-2), SendAsync(0), SendAsync(2));
        var letterError = await SendAsync(-2, letter);

        Assert.Equal((KafkaError.None, 0), (retry.Error, retry.BaseOffset));
        Assert.Equal((KafkaError.InvalidTimestamp, -1), (refused.Error, refused.BaseOffset));
        Assert.Equal([0, 1], refused.RecordErrors.Select(static one => one.Index));
        Assert.Equal([ErrorCode.InvalidBatch, null, ErrorCode.InvalidBatch], errors);
        Assert.Null(letterError);
        Assert.Equal(3, (await cluster.ReadNativeAsync(topic)).Length);

        async Task<ErrorCode?> SendAsync(int hours, Client.RecordHeader[]? headers = null)
        {
            var record = new ProducerRecord(topic) { Timestamp = now.AddHours(hours), Headers = headers ?? [] };
            var error = await Record.ExceptionAsync(async () => await native.ProduceAsync(record, Cancelled));
            return error is null ? null : Assert.IsAssignableFrom<ClusterLogException>(error).Code;
        }
    }

    [Fact]
    public void AppendTimeBatch_OfRandomRecords_ChangesOnlyTheirTimes_AndStaysMarkedWhenCompacted()
    {
        const long Time = 1_800_000_000_000;
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            using var builder = new RecordBatchBuilder();
            for (var i = random.Next(2, 6); i > 0; i--)
            {
                RecordHeader[] headers = random.Next(2) == 0 ? [] : [new("h", new byte[i])];
                var delivery = new DeliveryAttributes { Priority = (byte)random.Next(2) };
                var time = random.NextInt64(1L << random.Next(1, 44));
                builder.Append(time, new byte[i], new byte[random.Next(300)], headers, delivery);
            }

            builder.Compress((CompressionType)random.Next(6));
            var original = builder.Build();

            Assert.True(AppendTimeBatch.TryPrepare(original, null, out var stamped).IsValid, $"Seed {seed}");
            AppendTimeBatch.Stamp(stamped.Span, Time);

            var compacted = CompactedBatch.TryCompact(stamped, static record => record.Offset > 0);
            var (before, after, kept) = (Open(original), Open(stamped), Open(compacted));
            Assert.True(!before.IsMarked && after.IsMarked && kept.IsMarked, $"Seed {seed}");
            Assert.Equal(before.Records.Select(static one => (Time, one.Content)), after.Records);
            Assert.Equal(after.Records.Skip(1), kept.Records);
        }
    }

    private static (bool IsMarked, List<(long Time, string Content)> Records) Open(ReadOnlyMemory<byte> batch)
    {
        Assert.True(RecordBatchReader.TryOpen(batch, out var reader).IsValid);
        List<(long, string)> records = [];
        while (reader.TryRead(out var one))
        {
            records.Add((one.Timestamp, string.Create(
                CultureInfo.InvariantCulture,
                $"{one.Offset} {one.Key?.Length} {one.Value?.Length} {one.Headers.Length} {one.Delivery.Priority}")));
        }

        Assert.Null(reader.Error);
        return (AppendTimeBatch.Is(reader.Header, reader.Records.Span), records);
    }

    private static async Task<ProduceResponse.Partition> ProduceAsync(RawClient client, string topic, byte[] batch) =>
        (await client.AskAsync<ProduceResponse>(RawClient.Produce(topic, batch))).Topics[0].Partitions[0];

    private async Task ConfigureAsync(string topic, string name, string value)
    {
        await cluster.Native.Admin.AlterTopicAsync(topic, new Dictionary<string, string> { [name] = value }, Cancelled);
        await cluster.SettleAsync();
    }
}
