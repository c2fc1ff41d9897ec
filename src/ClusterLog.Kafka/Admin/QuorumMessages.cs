using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

[Api(55, 0, 2, Flexible = 0)]
internal sealed record DescribeQuorumRequest(DescribeQuorumRequest.Topic[] Topics)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index);
}

internal sealed record DescribeQuorumResponse(
    KafkaError Error,
    [Since(2)] string? Message,
    DescribeQuorumResponse.Topic[] Topics,
    [Since(2)] DescribeQuorumResponse.Node[] Nodes)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(
        int Index,
        KafkaError Error,
        [Since(2)] string? Message,
        int Leader,
        int LeaderEpoch,
        long HighWatermark,
        Replica[] Voters,
        Replica[] Observers);

    public sealed record Replica(
        int Id, [Since(2)] Guid DirectoryId, long EndOffset, [Since(1)] long FetchedAt, [Since(1)] long CaughtUpAt);

    public sealed record Node(int Id, Listener[] Listeners);

    /// <summary>The port is unsigned on the wire.</summary>
    public sealed record Listener(string Name, string Host, short Port);
}
