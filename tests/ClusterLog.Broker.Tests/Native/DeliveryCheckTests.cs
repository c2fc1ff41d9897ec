using ClusterLog.Broker.Services.Producing;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Native;

public sealed class DeliveryCheckTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public void Check_BelowTheFeatureLevel_SaysWhy_AndOnlyOfBatchesWithABlock()
    {
        var topic = new TopicConfig();
        var below = MetadataSnapshot.Empty with { FeatureLevel = FeatureLevel.Deliveries - 1 };
        var urgent = Batch(new DeliveryAttributes(3, 0, ""));
        var refused = Check(urgent, below);
        Assert.Equal(ErrorCode.FeatureLevelTooLow, refused.Error);
        Assert.Contains($"routing keys need {FeatureLevel.Deliveries}: no broker is registered", refused.Message, StringComparison.Ordinal);
        Assert.True(Check(Batch(default), below).IsValid);

        var deliveries = below with { FeatureLevel = FeatureLevel.Deliveries };
        Assert.True(Check(urgent, deliveries).IsValid);
        var withId = Batch(new DeliveryAttributes { MessageId = "a" });
        refused = Check(withId, deliveries);
        Assert.Equal(ErrorCode.FeatureLevelTooLow, refused.Error);
        Assert.Contains($"message ids need {FeatureLevel.QueueControl}: no broker is registered", refused.Message, StringComparison.Ordinal);
        Assert.True(Check(withId, below with { FeatureLevel = FeatureLevel.QueueControl }).IsValid);

        BatchValidation Check(byte[] batch, MetadataSnapshot metadata)
        {
            Assert.True(RecordBatchHeader.TryRead(batch, out var header));
            return DeliveryCheck.Check(topic, batch, header, metadata);
        }
    }

    [Fact]
    public async Task Produce_OfRecordsThatSayHowTheyAreToBeDelivered_IsForTopicsThatAreNotCompacted()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Deliveries, Cancelled);
        await using var client = cluster.CreateClient();
        var compacted = new CreateTopicOptions { Partitions = 1, Config = new Dictionary<string, string> { ["cleanup"] = "compact" } };
        await client.Admin.CreateTopicAsync("latest", compacted, Cancelled);
        await client.Admin.CreateTopicAsync("work", new CreateTopicOptions { Partitions = 1 }, Cancelled);
        await using var producer = client.CreateProducer();
        var record = new ProducerRecord("latest", new byte[1]) { Key = new byte[1], Priority = 3, RoutingKey = "orders.eu" };
        var refused = await Assert.ThrowsAsync<ClusterLogException>(() => producer.ProduceAsync(record, Cancelled));
        Assert.Equal(ErrorCode.InvalidBatch, refused.Code);
        Assert.Contains("the topic is compacted", refused.Message, StringComparison.Ordinal);

        await using var hashing = client.CreateProducer(new ProducerOptions { WriteKeyHashes = true });
        refused = await Assert.ThrowsAsync<ClusterLogException>(() => hashing.ProduceAsync(ProducerRecord.Deletion("latest", new byte[1]), Cancelled));
        Assert.Contains("key hashes", refused.Message, StringComparison.Ordinal);

        await producer.ProduceAsync(record with { Topic = "work" }, Cancelled);
        var read = new List<ConsumedRecord>();
        await foreach (var one in client.ConsumeAsync(new ConsumeOptions { Topic = "work", UntilEnd = true }, Cancelled))
        {
            read.Add(one);
        }

        Assert.Equal((3, "orders.eu"), (Assert.Single(read).Priority, read[0].RoutingKey));
    }

    private static byte[] Batch(DeliveryAttributes delivery)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(0, null, new byte[1], delivery: delivery);
        return builder.Build().ToArray();
    }
}
