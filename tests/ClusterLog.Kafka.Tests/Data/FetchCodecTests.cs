using System.Buffers.Binary;
using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Tests.Shares;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Kafka.Tests.Data.KafkaTopics;
using static ClusterLog.Protocol.CompressionType;

namespace ClusterLog.Kafka.Tests.Data;

/// <summary>The codec in which each kind of client receives a batch.</summary>
public sealed class FetchCodecTests(SingleBroker cluster)
{
    private const string Librdkafka = "librdkafka";
    private const string Python = "kafka-python";

    [Fact]
    public async Task Fetch_WithAssumeCodecs_SendsKafkaProducersBatchesAsTheyCame()
    {
        await using var own = new AssumingBroker();
        await own.InitializeAsync();
        await own.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.Spoken.Highest, Cancelled);
        var topic = await CreateMixedAsync(own);

        var beforeZstd = await FetchAsync(own, RawClient.Fetch(topic), version: 9);

        Assert.Equal(None, KafkaBatchHeader.Read(beforeZstd[0]).Compression);
        Assert.Equal([Zstd, Gzip, None, Snappy], await CodecsAsync(own, topic, Librdkafka));
        Assert.Equal([Zstd, Gzip, None, None], await CodecsAsync(own, topic, Python));
        AssertMixedRecords(own, topic);
    }

    [Theory]
    [InlineData(None, None, None, None)]
    [InlineData(Gzip, Gzip, None, Gzip)]
    [InlineData(Snappy, Snappy, Snappy, None)]
    [InlineData(Lz4, Lz4, Lz4, None)]
    [InlineData(Zstd, Zstd, None, None)]
    [InlineData(Brotli, None, None, None)]
    public async Task Fetch_OfANativeBatch_UsesACodecThatEveryBuildOfTheClientHas(
        CompressionType produced, CompressionType java, CompressionType librdkafka, CompressionType python)
    {
        var topic = await cluster.CreateTopicAsync();
        await ProduceNativeAsync(cluster, topic, produced, offset: 0);

        Assert.Equal([java], await CodecsAsync(cluster, topic, Java));
        Assert.Equal([librdkafka], await CodecsAsync(cluster, topic, Librdkafka));
        Assert.Equal([python], await CodecsAsync(cluster, topic, Python));
        Assert.Equal(ValueAt(0), cluster.Read(topic, 1)[0].Message.Value);
    }

    [Theory]
    [InlineData("uncompressed", None, None)]
    [InlineData("gzip", Gzip, Gzip)]
    [InlineData("snappy", Snappy, None)]
    [InlineData("lz4", Lz4, None)]
    [InlineData("zstd", Zstd, None)]
    public async Task Fetch_AfterCompressionTypeIsSet_AppliesItToStoredCompressedBatches(
        string setting, CompressionType expected, CompressionType python)
    {
        var topic = await CreateMixedAsync(cluster);

        await SetCompressionAsync(cluster, topic, setting);

        Assert.Equal([expected, expected, None, expected], await CodecsAsync(cluster, topic, Java));
        Assert.Equal([expected, expected, None, expected], await CodecsAsync(cluster, topic, Librdkafka));
        Assert.Equal([python, python, None, python], await CodecsAsync(cluster, topic, Python));
        AssertMixedRecords(cluster, topic);

        await SetCompressionAsync(cluster, topic, "producer");

        Assert.Equal([Zstd, Gzip, None, Snappy], await CodecsAsync(cluster, topic, Java));
    }

    [Theory]
    [InlineData(Librdkafka, None, None)]
    [InlineData("rust-rdkafka", None, None)]
    [InlineData("node-rdkafka", None, None)]
    [InlineData("confluent-kafka-python", Zstd, Gzip)]
    [InlineData("confluent-kafka-dotnet", Zstd, Gzip)]
    public async Task Fetch_ByLibrdkafka_GetsZstdAndGzipOnlyIfItsPackagesIncludeThem(
        string software, CompressionType zstd, CompressionType gzip)
    {
        var topic = await CreateMixedAsync(cluster);

        Assert.Equal([zstd, gzip, None, Snappy], await CodecsAsync(cluster, topic, software));
    }

    [Fact]
    public async Task Fetch_WithCompressFetchesOff_IsUncompressedWhateverTheTopicSays()
    {
        await using var own = new PlainBroker();
        await own.InitializeAsync();
        await own.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.Spoken.Highest, Cancelled);
        var topic = await CreateMixedAsync(own);

        Assert.Equal([None, None, None, None], await CodecsAsync(own, topic, Librdkafka));

        await SetCompressionAsync(own, topic, "zstd");

        Assert.Equal([None, None, None, None], await CodecsAsync(own, topic, Java));
        AssertMixedRecords(own, topic);
    }

    [Fact]
    public async Task Fetch_ThatCompresses_CountsUncompressedBytesAgainstItsLimit()
    {
        string[] topics = [await cluster.CreateTopicAsync(), await cluster.CreateTopicAsync()];
        await ProduceNativeAsync(cluster, topics[0], Zstd, offset: 0);
        await ProduceNativeAsync(cluster, topics[1], Zstd, offset: 0);
        var both = RawClient.Fetch("") with { Topics = [.. topics.Select(one => RawClient.Fetch(one).Topics[0])] };
        using var client = cluster.Connect();
        await client.AskAsync<ApiVersionsResponse>(new ApiVersionsRequest(Java, "1"));

        var response = await client.AskAsync<FetchResponse>(both with { MaxBytes = 1500 }, version: 12);

        Assert.InRange(response.Topics[0].Partitions[0].Records.Length, KafkaBatchHeader.Size + 1, 200);
        Assert.Equal(0, response.Topics[1].Partitions[0].Records.Length);
    }

    [Theory]
    [InlineData(Java, "producer", Zstd)]
    [InlineData(Librdkafka, "producer", None)]
    [InlineData(Java, "uncompressed", None)]
    public async Task ShareFetch_OfCompressedBatches_FollowsTheSameRules(
        string software, string setting, CompressionType expected)
    {
        var queue = await RawShareMember.CreateQueueAsync(cluster);
        await FillAsync(cluster, queue, "zstd", batches: 2);
        await SetCompressionAsync(cluster, queue, setting);
        using var member = new RawShareMember(cluster, queue, [queue]);
        await member.Client.AskAsync<ApiVersionsResponse>(new ApiVersionsRequest(software, "1"));

        var response = await member.AskAsync(member.NextFetch());

        var headers = Split(response.Topics[0].Partitions[0].Records).Select(KafkaBatchHeader.Read);
        Assert.Equal(
            [(BatchRecords, expected), (BatchRecords, expected)],
            headers.Select(header => (header.Count, header.Compression)));
    }

    [Fact]
    public async Task Fetch_OfALargePartlyRandomRecordAsLz4_IsReadByLibrdkafka()
    {
        var topic = await cluster.CreateTopicAsync();
        var value = new Random(1).GetString([.. Enumerable.Range(1, 127).Select(code => (char)code)], 140_000)
            + new string('x', 140_000);
        await using var producer = cluster.Native.CreateProducer(new() { Compression = Lz4 });
        await producer.ProduceAsync(new ProducerRecord(topic, Encoding.UTF8.GetBytes(value)), Cancelled);

        var batch = Assert.Single(await FetchAsync(cluster, RawClient.Fetch(topic)));

        // After the frame's header, the first block is stored uncompressed.
        var firstBlock = BinaryPrimitives.ReadUInt32LittleEndian(batch.Span[(KafkaBatchHeader.Size + 7)..]);
        Assert.Equal((Lz4, 0x8001_0000), (KafkaBatchHeader.Read(batch).Compression, firstBlock));
        Assert.InRange(batch.Length, 140_000, 145_000);
        Assert.Equal(value, cluster.Read(topic, 1)[0].Message.Value);
    }

    private static async Task ProduceNativeAsync(KafkaCluster cluster, string topic, CompressionType codec, int offset)
    {
        await using var producer = cluster.Native.CreateProducer(new() { Compression = codec });
        await producer.ProduceAsync(new ProducerRecord(topic, Encoding.UTF8.GetBytes(ValueAt(offset))), Cancelled);
    }

    /// <summary>A Kafka producer's batches in zstd, gzip and no codec, then a native one in snappy.</summary>
    private static async Task<string> CreateMixedAsync(KafkaCluster cluster)
    {
        var topic = await CreateAsync(cluster, "zstd", batches: 1);
        await FillAsync(cluster, topic, "gzip", batches: 1, from: BatchRecords);
        await FillAsync(cluster, topic, "none", batches: 1, from: 2 * BatchRecords);
        await ProduceNativeAsync(cluster, topic, Snappy, offset: 3 * BatchRecords);
        return topic;
    }

    private static void AssertMixedRecords(KafkaCluster cluster, string topic)
    {
        const int Count = (3 * BatchRecords) + 1;
        Assert.Equal(
            Enumerable.Range(0, Count).Select(offset => ValueAt(offset)),
            cluster.Read(topic, Count).Select(read => read.Message.Value));
    }

    private static async Task SetCompressionAsync(KafkaCluster cluster, string topic, string value)
    {
        Dictionary<string, string> settings = new() { ["compression.type"] = value };
        await cluster.Native.Admin.AlterTopicAsync(topic, settings, Cancelled);
        await cluster.SettleAsync();
    }

    private static async Task<List<CompressionType>> CodecsAsync(KafkaCluster cluster, string topic, string software)
    {
        var batches = await FetchAsync(cluster, RawClient.Fetch(topic), software: software);
        return batches.ConvertAll(batch => KafkaBatchHeader.Read(batch).Compression);
    }

    private sealed class PlainBroker : KafkaCluster
    {
        public PlainBroker() => Size = 1;

        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client) =>
            broker.Kafka.CompressFetches = false;
    }

    private sealed class AssumingBroker : KafkaCluster
    {
        public AssumingBroker() => Size = 1;

        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client) =>
            broker.Kafka.AssumeCodecs = true;
    }
}
