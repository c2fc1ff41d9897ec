using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Kafka.Connections;

namespace ClusterLog.Kafka.Groups;

/// <summary>The rows of the API table for the members and offsets of share groups.</summary>
internal static class ShareGroupApis
{
    public static KafkaApi[] Of(ClientServices services)
    {
        var subscriber = new ShareSubscriber(services);
        var groups = new ShareGroupHandler(new(services, subscriber));
        var offsets = new ShareOffsetHandler(new(services, subscriber));
        return
        [
            KafkaApi.Of<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>(
                groups.HeartbeatAsync, QuotaClass.Essential),
            KafkaApi.Of<ShareGroupDescribeRequest, ShareGroupDescribeResponse>(groups.DescribeAsync),
            KafkaApi.Of<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>(offsets.DescribeAsync),
            KafkaApi.Of<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(offsets.AlterAsync),
            KafkaApi.Of<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(offsets.DeleteAsync),
        ];
    }
}
