using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Tests.Shares;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Data;

public sealed class TieredOffsetTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task TieredTopic_ReportsItsTiers_AndServesLargeRecordsWithTheirAppendTimes()
    {
        await using var cluster = new TieredBroker { Size = 1 };
        await cluster.InitializeAsync();
        var (topic, large) = (await cluster.CreateTopicAsync(), new string('x', 3_000_000));
        using var client = cluster.Connect();
        using var producer = cluster.Producer("compression.type=zstd", "message.max.bytes=30000000");
        await AlterAsync(new() { ["remote.storage"] = "true", ["timestamp.type"] = "append" });
        var first = await producer.ProduceAsync(topic, new() { Value = large }, Cancelled);
        Assert.Equal((0, -1, 0), await ListAsync());

        await AlterAsync(new() { ["local.retention.bytes"] = "4KiB" });
        await UntilAsync(async () =>
        {
            await client.AskAsync<ProduceResponse>(RawClient.Produce(topic, RawClient.Batch(bytes: 2000)));
            return (await ListAsync()).FirstLocal > 0;
        });

        var (firstLocal, lastUploaded, nextUpload) = await ListAsync();
        Assert.InRange(firstLocal, 1, nextUpload);
        Assert.InRange(lastUploaded, 0, nextUpload - 1);
        var read = cluster.Read(topic, 1)[0].Message;
        Assert.True(large == read.Value);
        Assert.Equal(new Timestamp(first.Timestamp.UnixTimestampMs, TimestampType.LogAppendTime), read.Timestamp);

        await cluster.Native.Admin.CreateSubscriptionAsync(topic, topic, cancellationToken: Cancelled);
        using var sharing = new ShareConsumer(cluster.Config($"group.id={topic}"), topic);
        Assert.True(large == sharing.Poll(Patience)[0].Value);

        async Task AlterAsync(Dictionary<string, string> settings)
        {
            await cluster.Native.Admin.AlterTopicAsync(topic, settings, Cancelled);
            await cluster.SettleAsync();
        }

        // One at a time, in the order in which they grow.
        async Task<(long FirstLocal, long LastUploaded, long NextUpload)> ListAsync() =>
            (await FindAsync(-4), await FindAsync(-5), await FindAsync(-6));

        async Task<long> FindAsync(long query)
        {
            var request = new ListOffsetsRequest(-1, 0, [new(topic, [new(0, -1, query)])]);
            return (await client.AskAsync<ListOffsetsResponse>(request)).Topics[0].Partitions[0].Offset;
        }
    }

    private sealed class TieredBroker : KafkaCluster
    {
        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
        {
            (broker.Storage.SegmentFlushBytes, broker.Storage.SegmentFlushInterval) = (1, TimeSpan.Zero);
            broker.TieredStorage.Location = Path.Combine(Folder, "objects");
        }
    }
}
