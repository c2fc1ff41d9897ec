using System.Text;
using ClusterLog.Client;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Data;

public sealed class RecordTests(KafkaCluster cluster)
{
    [Theory]
    [InlineData("none")]
    [InlineData("gzip")]
    [InlineData("snappy")]
    [InlineData("lz4")]
    [InlineData("zstd")]
    public async Task Produce_ToANewTopic_IsIntactForBothKindsOfConsumer(string codec)
    {
        var topic = NewName();
        string?[] texts = [null, "", "é", new('x', 200_000)];
        var sent = texts.SelectMany(key => texts.Select(value => (key, value))).Select((pair, i) => new Message<string?, string?>
        {
            Key = pair.key,
            Value = pair.value,
            Timestamp = new(1_700_000_000_000 - (i * 100_000), TimestampType.CreateTime),
            Headers = i % 2 == 0 ? [] : [new("a", [1]), new("ü", null), new("a", [])],
        }).ToArray();
        using var producer = cluster.Producer($"compression.type={codec}");

        var reports = await Task.WhenAll(sent.Select(message => producer.ProduceAsync(topic, message, Cancelled)));

        await cluster.SettleAsync();
        Assert.Equal(Enumerable.Range(0, sent.Length), reports.Select(report => (int)report.Offset.Value));
        Assert.Equal(sent.Skip(3).Select(Describe), cluster.Read(topic, sent.Length - 3, from: 3).Select(read => Describe(read.Message)));
        Assert.Equal(sent.Select(Describe), (await cluster.ReadNativeAsync(topic)).Select(Describe));
    }

    [Fact]
    public async Task Fetch_OfNativeRecordsInACodecThatKafkaLacks_IsIntact()
    {
        var topic = await cluster.CreateTopicAsync();
        await using var producer = cluster.Native.CreateProducer(new() { Compression = ClusterLog.Protocol.CompressionType.Brotli });
        await producer.ProduceAsync(new(topic, new byte[5000]) { Headers = [RecordHeader.Text("h", "v")], Priority = 3 }, Cancelled);
        await producer.ProduceAsync(ProducerRecord.Deletion(topic, "k"u8.ToArray()), Cancelled);

        Assert.Equal((await cluster.ReadNativeAsync(topic)).Select(Describe), cluster.Read(topic, 2).Select(read => Describe(read.Message)));
    }

    [Fact]
    public async Task Subscription_OnKafkaRecords_ObeysDeliveryHeadersAndTheLastDuplicate()
    {
        var topic = await cluster.CreateTopicAsync();
        var settings = new Dictionary<string, string> { ["routing.keys"] = "eu.*", ["filter"] = "kind = 'new'" };
        await cluster.Native.Admin.CreateSubscriptionAsync(topic, topic, new() { Settings = settings }, Cancelled);
        using var producer = cluster.Producer();
        await SendAsync("clusterlog.routing.key=eu.a", "kind=new", "clusterlog.delay.ms=3600000");
        await SendAsync("clusterlog.routing.key=eu.a", "kind=new", "clusterlog.deliver.at.ms=99999999999999");
        await SendAsync("clusterlog.routing.key=us.a", "kind=new");
        await SendAsync("clusterlog.routing.key=eu.a", "kind=new", "kind=old");
        await SendAsync("clusterlog.routing.key=eu.b", "kind=old", "kind=new", "clusterlog.priority=7");
        var refused = await Assert.ThrowsAnyAsync<KafkaException>(() => SendAsync("clusterlog.priority=32"));

        await using var worker = cluster.Native.OpenWorker(topic);
        var record = Assert.Single(await worker.ReceiveAsync(10, Patience, Cancelled)).Record;
        Assert.Equal((4L, (byte)7, "eu.b"), (record.Offset.Value, record.Priority, record.RoutingKey));
        Assert.Equal(ErrorCode.InvalidRecord, refused.Error.Code);

        Task SendAsync(params string[] headers) => producer.ProduceAsync(
            topic, new() { Headers = [.. headers.Select(one => one.Split('=')).Select(pair => new Header(pair[0], Encoding.UTF8.GetBytes(pair[1])))] });
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task ProduceAndConsume_WhileTheLeaderDies_DeliverEachRecordOnceInOrder()
    {
        await using var own = new KafkaCluster();
        await own.InitializeAsync();
        var topic = await own.CreateTopicAsync();
        using var admin = own.Admin();
        using var producer = own.Producer("batch.num.messages=5");
        var leader = 0;
        await UntilAsync(() => (leader = admin.GetMetadata(topic, Patience).Topics[0].Partitions[0].Leader) > 0);
        var values = Enumerable.Range(0, 2000).Select(i => $"{i}").ToArray();
        var reading = Task.Run(() => own.Read(topic, values.Length));
        var sends = Array.ConvertAll(values, value => producer.ProduceAsync(topic, new() { Value = value }, Cancelled));

        await sends[200];
        await own.KillAsync(leader);

        await Task.WhenAll(sends);
        Assert.Equal(values, (await reading).Select(read => read.Message.Value));
        Assert.Equal(values.Length, (await own.ReadNativeAsync(topic)).Length);
    }

    private static (string?, string?, long, string) Describe(Message<string?, string?> message) => (
        message.Key, message.Value, message.Timestamp.UnixTimestampMs, string.Concat(message.Headers.Select(one => Describe(one.Key, one.GetValueBytes()))));

    private static (string?, string?, long, string) Describe(ConsumedRecord record) => (
        Text(record.Key), Text(record.Value), record.Timestamp.ToUnixTimeMilliseconds(),
        string.Concat(record.Headers.Select(one => Describe(one.Name, one.Value?.ToArray()))));

    private static string Describe(string name, byte[]? value) => $"{name}={(value is null ? "null" : Convert.ToHexString(value))};";

    private static string? Text(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Encoding.UTF8.GetString(some.Span) : null;
}
