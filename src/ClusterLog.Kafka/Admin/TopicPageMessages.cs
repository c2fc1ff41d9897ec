using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

/// <summary>The first partition of a page.</summary>
internal sealed record PartitionCursor(string Topic, int Partition);

[Api(75, 0, 0, Flexible = 0)]
internal sealed record DescribeTopicPartitionsRequest(
    DescribeTopicPartitionsRequest.Topic[] Topics, int PartitionsMax, PartitionCursor? Cursor)
{
    public sealed record Topic(string Name);
}

internal sealed record DescribeTopicPartitionsResponse(
    int ThrottleMs, DescribeTopicPartitionsResponse.Topic[] Topics, PartitionCursor? Next)
{
    public sealed record Topic(
        KafkaError Error, string? Name, Guid Id, bool IsInternal, Partition[] Partitions, int Operations);

    public sealed record Partition(
        KafkaError Error,
        int Index,
        int Leader,
        int LeaderEpoch,
        int[] Replicas,
        int[] InSync,
        int[]? EligibleLeaders,
        int[]? LastEligibleLeaders,
        int[] Offline);
}
