using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace ClusterLog.Kafka.Tests.Data;

public sealed class LargeRecordTests(KafkaCluster cluster)
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task RecordAboveTheFrameLimit_IsStoredAndFetched_UpToMaxMessageBytes()
    {
        const string Limit = "9000000";
        var (topic, value) = (NewName(), Random.Shared.GetHexString(8_900_000));
        using var admin = cluster.Admin();
        using var producer = cluster.Producer("message.max.bytes=20000000");
        await admin.CreateTopicsAsync(
            [new() { Name = topic, NumPartitions = 1, Configs = new() { ["max.message.bytes"] = Limit } }]);
        await cluster.SettleAsync();

        var refused = await Assert.ThrowsAsync<ProduceException<string?, string?>>(
            () => producer.ProduceAsync(topic, new() { Value = value + value[..200_000] }, Cancelled));
        await producer.ProduceAsync(topic, new() { Value = value }, Cancelled);

        Assert.Equal(Confluent.Kafka.ErrorCode.MsgSizeTooLarge, refused.Error.Code);
        Assert.True(value == cluster.Read(topic, 1)[0].Message.Value);
        var described = await admin.DescribeConfigsAsync([new() { Type = ResourceType.Topic, Name = topic }]);
        Assert.Equal(Limit, described[0].Entries["max.message.bytes"].Value);
    }
}
