using ClusterLog.Gateways.Tests.Access;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Gateways.Tests.Bounds;

public sealed class KafkaDenialTests(AccessCluster cluster) : IClassFixture<AccessCluster>
{
    private const int CodecAt = 22;

    [Fact]
    public async Task Produce_CompressedWithoutTheRight_IsDeniedBeforeTheBatchIsRead()
    {
        var corrupt = new byte[KafkaBatchHeader.Size + 1];
        corrupt[CodecAt] = (byte)CompressionType.Gzip;
        using var caller = await KafkaCaller.OpenAsync(new(cluster, AccessCluster.User, ""));
        var response = await caller.AskAsync(new ProduceRequest(null, -1, 60_000, [new("t", [new(0, corrupt)])]));
        Assert.Equal(KafkaError.TopicAuthorizationFailed, ((ProduceResponse)response).Topics[0].Partitions[0].Error);
    }
}
