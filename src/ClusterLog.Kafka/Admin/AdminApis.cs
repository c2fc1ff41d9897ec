using ClusterLog.Broker.Services;
using ClusterLog.Kafka.Connections;

namespace ClusterLog.Kafka.Admin;

/// <summary>The rows of the API table for paged metadata, disks, moves, the quorum, quotas and users.</summary>
internal static class AdminApis
{
    public static KafkaApi[] Of(ClientServices services)
    {
        var pages = new TopicPageHandler(services);
        var directories = new LogDirHandler(new(services));
        var moves = new ReassignmentHandler(services);
        var elections = new ElectionHandler(services);
        var quorum = new QuorumHandler(services);
        var quotas = new QuotaHandler(new(services));
        var users = new ScramHandler(new(services));
        return
        [
            KafkaApi.Of<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>(pages.DescribeAsync),
            KafkaApi.Of<DescribeLogDirsRequest, DescribeLogDirsResponse>(directories.DescribeAsync),
            KafkaApi.Of<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>(directories.AlterAsync),
            KafkaApi.Of<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse>(moves.ListAsync),
            KafkaApi.Of<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>(moves.AlterAsync),
            KafkaApi.Of<ElectLeadersRequest, ElectLeadersResponse>(elections.ElectAsync),
            KafkaApi.Of<DescribeQuorumRequest, DescribeQuorumResponse>(quorum.DescribeAsync),
            KafkaApi.Of<DescribeClientQuotasRequest, DescribeClientQuotasResponse>(quotas.DescribeAsync),
            KafkaApi.Of<AlterClientQuotasRequest, AlterClientQuotasResponse>(quotas.AlterAsync),
            KafkaApi.Of<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse>(users.DescribeAsync),
            KafkaApi.Of<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>(users.AlterAsync),
        ];
    }
}
