using ClusterLog.Kafka.Admin;
using static ClusterLog.Gateways.Tests.Access.KafkaAccessTests;
using static ClusterLog.Kafka.Wire.KafkaError;

namespace ClusterLog.Gateways.Tests.Access;

/// <summary>The rows of <see cref="KafkaAccessTests"/> for disks, moves, the quorum, quotas and users.</summary>
internal static class KafkaAdminOperations
{
    private const string Describe = "Describe Cluster *";
    private const string Alter = "Alter Cluster *";

    public static Operation[] Rows =>
    [
        Of(n => new DescribeTopicPartitionsRequest([new(n)], 10, null), "Describe Topic b-shop"),
        Of(_ => new DescribeTopicPartitionsRequest([], 1, null), "Describe Topic b-shop", variant: "all") with
        {
            Lists = "b-shop",
        },
        Of(n => new CreateTopicsRequest([new($"{n}-new", -1, -1, [new(0, [1])], [])], 60_000, false),
            "Create Topic b-shop-new", variant: "assigned"),
        Of(_ => new DescribeLogDirsRequest(null), Describe),
        Of(n => new AlterReplicaLogDirsRequest([new("/absent", [new(n, [0])])]), Alter, LogDirNotFound),
        Of(_ => new ListPartitionReassignmentsRequest(0, null), Describe),
        Of(n => new AlterPartitionReassignmentsRequest(60_000, true, [new(n, [new(0, [1])])]), Alter),
        Of(n => new ElectLeadersRequest(ElectionType.Preferred, [new(n, [0])], 60_000), Alter, ElectionNotNeeded),
        Of(_ => new DescribeQuorumRequest([new(QuorumHandler.MetadataTopic, [new(0)])]), Describe),
        Of(_ => new DescribeClientQuotasRequest([], false), "DescribeConfigs Cluster *") with
        {
            Lists = "producer_byte_rate",
        },
        Of(n => new AlterClientQuotasRequest([new([new("user", n)], [new("consumer_byte_rate", 0, true)])], false),
            "AlterConfigs Cluster *"),
        Of(_ => new DescribeUserScramCredentialsRequest(null), Describe) with { Lists = AccessCluster.User },
        Of(n => new AlterUserScramCredentialsRequest([new(n, 1)], []), Alter, ResourceNotFound),
    ];
}
