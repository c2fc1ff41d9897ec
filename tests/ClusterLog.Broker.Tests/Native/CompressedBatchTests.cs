using ClusterLog.Broker.Services.Producing;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Native;

public sealed class CompressedBatchTests
{
    private const string Topic = "t";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Produce_OfARecordTooLargeInACompressedBatch_IsRefused()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Compression, Cancelled);
        await using var client = cluster.CreateClient();
        await CreateAsync(client, "max.record.bytes", "1000");
        await using var producer = client.CreateProducer(Options);
        Task<DeliveryReport>[] sent = [.. new[] { 10, 2000, 10 }.Select(length => producer.ProduceAsync(Record(length), Cancelled))];
        await producer.FlushAsync(Cancelled);
        var refused = await Assert.ThrowsAsync<ClusterLogException>(() => sent[1]);
        Assert.Equal(ErrorCode.RecordTooLarge, refused.Code);
        Assert.Contains("record 1 of 3 has 20", refused.Message, StringComparison.Ordinal);
        Assert.Equal((0, 1), ((await sent[0]).Offset.Value, (await sent[2]).Offset.Value));
    }

    [Fact]
    public async Task Consume_FromATimeWithinACompressedBatch_BeginsAtItsRecord()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Compression, Cancelled);
        await using var client = cluster.CreateClient();
        await CreateAsync(client, "cleanup", "delete");
        await using var producer = client.CreateProducer(Options);
        for (var i = 0; i < 100; i++)
        {
            var record = Record(50) with { Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(1000 + i) };
            await producer.EnqueueAsync(record, null, Cancelled);
        }

        await producer.FlushAsync(Cancelled);
        Assert.Equal(1, producer.GetStatistics().BatchesSent);
        Assert.InRange(producer.GetStatistics().BatchBytesSent, 1, 2000);
        var options = new ConsumeOptions
        {
            Topic = Topic,
            From = StartPosition.AtTimestamp(DateTimeOffset.FromUnixTimeMilliseconds(1030)),
            UntilEnd = true,
        };
        var offsets = new List<long>();
        await foreach (var record in client.ConsumeAsync(options, Cancelled))
        {
            offsets.Add(record.Offset.Value);
        }

        Assert.Equal(Enumerable.Range(30, 70).Select(i => (long)i), offsets);
    }

    [Fact]
    public void Refuse_BelowTheFeatureLevel_SaysWhy_AndOnlyOfCompressedBatches()
    {
        var below = MetadataSnapshot.Empty with { FeatureLevel = FeatureLevel.Compression - 1 };
        var header = new RecordBatchHeader { Attributes = default(BatchAttributes).With(CompressionType.Gzip) };
        var why = CompressionCheck.Refuse(header, below);
        Assert.Contains($"and compressed batches need {FeatureLevel.Compression}: no broker is registered", why, StringComparison.Ordinal);
        Assert.Null(CompressionCheck.Refuse(default, below));
        Assert.Null(CompressionCheck.Refuse(header, below with { FeatureLevel = FeatureLevel.Compression }));
    }

    private static ProducerOptions Options => new()
    {
        Compression = CompressionType.Gzip,
        Linger = TimeSpan.FromMinutes(1),
    };

    private static ProducerRecord Record(int length) => new(Topic, new byte[length]) { Partition = 0 };

    private static Task<TopicDescription> CreateAsync(ClusterLogClient client, string setting, string value) =>
        client.Admin.CreateTopicAsync(
            Topic,
            new CreateTopicOptions { Partitions = 1, Config = new Dictionary<string, string> { [setting] = value } },
            Cancelled);
}
