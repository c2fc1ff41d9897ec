using ClusterLog.Broker.Services;
using ClusterLog.Kafka.Connections;

namespace ClusterLog.Kafka.Groups;

/// <summary>The group rows of the API table.</summary>
internal static class GroupApis
{
    public static KafkaApi[] Of(ClientServices services)
    {
        var admin = new GroupAdminHandler(new(services));
        var classic = new ClassicGroupHandler(new(services));
        var consumers = new ConsumerGroupHandler(new(services));
        var offsets = new GroupOffsetHandler(new(services));
        return
        [
            KafkaApi.Of<FindCoordinatorRequest, FindCoordinatorResponse>(admin.FindAsync, QuotaClass.Essential),
            KafkaApi.Of<ListGroupsRequest, ListGroupsResponse>(admin.ListAsync),
            KafkaApi.Of<DescribeGroupsRequest, DescribeGroupsResponse>(admin.DescribeAsync),
            KafkaApi.Of<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(admin.DescribeConsumersAsync),
            KafkaApi.Of<DeleteGroupsRequest, DeleteGroupsResponse>(admin.DeleteAsync),
            KafkaApi.Of<JoinGroupRequest, JoinGroupResponse>(classic.JoinAsync, QuotaClass.Essential),
            KafkaApi.Of<SyncGroupRequest, SyncGroupResponse>(classic.SyncAsync, QuotaClass.Essential),
            KafkaApi.Of<HeartbeatRequest, HeartbeatResponse>(classic.HeartbeatAsync, QuotaClass.Essential),
            KafkaApi.Of<LeaveGroupRequest, LeaveGroupResponse>(classic.LeaveAsync, QuotaClass.Essential),
            KafkaApi.Of<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(consumers.HeartbeatAsync, QuotaClass.Essential),
            KafkaApi.Of<OffsetCommitRequest, OffsetCommitResponse>(offsets.CommitAsync, QuotaClass.Essential),
            KafkaApi.Of<OffsetFetchRequest, OffsetFetchResponse>(offsets.FetchAsync, QuotaClass.Essential),
            KafkaApi.Of<OffsetDeleteRequest, OffsetDeleteResponse>(offsets.DeleteAsync),
            .. ShareGroupApis.Of(services),
        ];
    }
}
