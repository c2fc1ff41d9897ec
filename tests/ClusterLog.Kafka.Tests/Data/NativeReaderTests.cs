using System.Buffers;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using static ClusterLog.Kafka.Tests.Data.KafkaTopics;
using NativeClient = ClusterLog.Broker.Tests.Native.RawClient;

namespace ClusterLog.Kafka.Tests.Data;

/// <summary>What native connections receive of a Kafka producer's batches.</summary>
public sealed class NativeReaderTests(SingleBroker cluster)
{
    private static HandshakeRequest SmallFrames =>
        RawFrames.Handshake with { ResponseBytesMax = ProtocolLimits.ProduceOverheadBytesMax + 10_000 };

    [Theory]
    [InlineData("none", CompressionType.None)]
    [InlineData("gzip", CompressionType.Gzip)]
    [InlineData("snappy", CompressionType.Snappy)]
    [InlineData("lz4", CompressionType.Lz4)]
    [InlineData("zstd", CompressionType.Zstd)]
    public async Task EveryRead_OfAReleasedClient_ReturnsNativeBatchesInTheSameCodec(string codec, CompressionType type)
    {
        var topic = await CreateSubscribedAsync(codec, batches: 2);
        await using var client = await ConnectAsync();

        var reads = await ReadEveryWayAsync(client, topic, bytesMax: 1 << 20);

        Assert.All(reads, batches =>
        {
            Assert.Equal([(false, type), (false, type)], batches.Select(FormatOf));
            Assert.Equal(Expected(batches: 2), RawFrames.Records(batches));
        });
    }

    [Fact]
    public async Task EveryRead_OfAClientThatReadsKafkaBatches_IsConvertedOnlyForABackup()
    {
        var topic = await CreateSubscribedAsync("zstd", batches: 1);
        await using var client = await ConnectAsync(RawFrames.Handshake with { ReadsKafkaBatches = true });

        var reads = await ReadEveryWayAsync(client, topic, bytesMax: 1 << 20);

        Assert.Equal([true, true, true, false], reads.Select(batches => FormatOf(Assert.Single(batches)).IsKafka));
        Assert.All(reads, batches => Assert.Equal(Expected(batches: 1), RawFrames.Records(batches)));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(50_000, 2)]
    public async Task EveryRead_ThatConverts_CountsDecompressedBytesAgainstItsLimit(int bytesMax, int batches)
    {
        var topic = await CreateSubscribedAsync("zstd", batches: 4);
        await using var client = await ConnectAsync();

        var reads = await ReadEveryWayAsync(client, topic, bytesMax);

        Assert.All(reads, read => Assert.Equal(Expected(batches), RawFrames.Records(read)));
    }

    [Fact]
    public async Task Fetch_ThatReachesItsPartitionsLimit_DoesNotWaitForItsMinimum()
    {
        var topic = await CreateAsync(cluster, "zstd", batches: 4);
        await using var client = await ConnectAsync();
        var request = new FetchRequest(30_000, MinBytes: 50_000, MaxBytes: 1 << 20, [new(topic, 0, 0, 50_000)]);
        await client.SendAsync(100, request);
        await client.SendAsync(101, RawFrames.Fetch(topic, 0, offset: 4 * BatchRecords, minBytes: 1, waitMs: 20_000));

        var first = await client.ReceiveAsync();

        Assert.Equal(100u, first!.Id);
        Assert.Equal(Expected(batches: 2), RawFrames.Records(first.Body<FetchResponse>().Partitions[0].Batches));
    }

    [Theory]
    [InlineData("zstd", ErrorCode.None, 1)]
    [InlineData("none", ErrorCode.FrameTooLarge, 0)]
    public async Task Fetch_OfAClientWithSmallFrames_GetsWhatFitsOnceConverted(
        string codec, ErrorCode error, int batches)
    {
        var topic = await CreateAsync(cluster, codec, batches: 1);
        await using var client = await ConnectAsync(SmallFrames);

        var response = await client.AskAsync<FetchRequest, FetchResponse>(RawFrames.Fetch(topic, 0, 0, maxBytes: 1));

        Assert.Equal(error, response.Partitions[0].Error);
        Assert.Equal(Expected(batches), RawFrames.Records(response.Partitions[0].Batches));
    }

    [Fact]
    public async Task Get_OfARecordThatFitsOnlyCompressed_ReturnsANativeBatch()
    {
        var topic = NewName();
        var config = new Dictionary<string, string> { ["cleanup"] = "compact" };
        await cluster.Native.Admin.CreateTopicAsync(topic, new() { Partitions = 1, Config = config }, Cancelled);
        using var producer = cluster.Producer("compression.type=zstd");
        await producer.ProduceAsync(topic, new() { Key = "k", Value = new('x', 20_000) }, Cancelled);
        await using var client = await ConnectAsync(SmallFrames);

        var response = await client.AskAsync<GetRequest, GetResponse>(new(topic, 0, new("k"u8.ToArray()), 0));

        Assert.Equal((false, CompressionType.Zstd), FormatOf(response.Batch));
        Assert.Equal([(0, new string('x', 20_000))], RawFrames.Records([response.Batch]));
    }

    [Fact]
    public async Task ToNative_OfADamagedBatch_LeavesItForTheClientToReject()
    {
        var topic = await CreateAsync(cluster, "lz4", batches: 2);
        await using var client = await ConnectAsync(RawFrames.Handshake with { ReadsKafkaBatches = true });
        var response = await client.AskAsync<FetchRequest, FetchResponse>(RawFrames.Fetch(topic, 0, 0));
        var (damaged, intact) = (response.Partitions[0].Batches[0].ToArray(), response.Partitions[0].Batches[1]);
        damaged[^2] ^= 1;

        // Only uncompressed batches take pooled memory.
        var converted = BatchConverter.ToNative([new(damaged), intact], memory: null!);

        Assert.Equal(ErrorCode.CorruptBatch, RecordBatchValidator.ValidateStored(converted[0].FirstSpan).Error);
        Assert.False(KafkaBatch.Is(converted[1].FirstSpan));
        Assert.Equal(Expected(batches: 2).Skip(BatchRecords), RawFrames.Records([converted[1]]));
    }

    private static IEnumerable<(long, string)> Expected(int batches) =>
        Enumerable.Range(0, batches * BatchRecords).Select(static offset => ((long)offset, ValueAt(offset)));

    private static (bool IsKafka, CompressionType Codec) FormatOf(ReadOnlySequence<byte> batch)
    {
        Assert.True(RecordBatchHeader.TryRead(batch.FirstSpan, out var header));
        return (header.Attributes.IsKafka, header.Attributes.Compression);
    }

    /// <summary>The batches of a fetch, a peek, a receive and a backup's export.</summary>
    private async Task<IReadOnlyList<ReadOnlySequence<byte>>[]> ReadEveryWayAsync(
        NativeClient client, string topic, int bytesMax)
    {
        var id = cluster.Hosts[0].Metadata.Snapshot.Topics[topic].Id;
        var fetched = await client.AskAsync<FetchRequest, FetchResponse>(RawFrames.Fetch(topic, 0, 0, bytesMax));
        var peeked = await client.AskAsync<PeekRequest, PeekResponse>(
            new(topic, topic, 0, WorkState.Ready, 100, bytesMax));
        var received = await client.AskAsync<ReceiveRequest, ReceiveResponse>(
            new(topic, [new(topic, [0])], LeaseMs: -1, MaxWaitMs: 30_000, MaxRecords: 100, bytesMax));
        var exported = await client.AskAsync<ExportRecordsRequest, FetchResponse>(new(topic, 0, id, 0, bytesMax));
        return [fetched.Partitions[0].Batches, peeked.Batches, received.Batches, exported.Partitions[0].Batches];
    }

    private async Task<string> CreateSubscribedAsync(string codec, int batches)
    {
        var topic = await cluster.CreateTopicAsync();
        await cluster.Native.Admin.CreateSubscriptionAsync(topic, topic, cancellationToken: Cancelled);
        await FillAsync(cluster, topic, codec, batches);
        return topic;
    }

    private async Task<NativeClient> ConnectAsync(HandshakeRequest? handshake = null)
    {
        var client = await NativeClient.ConnectAsync(cluster.Hosts[0].ClientEndPoint, Cancelled);
        await client.AskAsync<HandshakeRequest, HandshakeResponse>(handshake ?? RawFrames.Handshake);
        return client;
    }
}
