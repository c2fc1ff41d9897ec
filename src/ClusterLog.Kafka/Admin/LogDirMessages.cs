using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

[Api(35, 1, 5, Flexible = 2)]
internal sealed record DescribeLogDirsRequest(NamedPartitions[]? Topics);

internal sealed record DescribeLogDirsResponse(
    int ThrottleMs, [Since(3)] KafkaError Error, DescribeLogDirsResponse.LogDir[] Directories)
{
    public sealed record LogDir(
        KafkaError Error,
        string Path,
        Topic[] Topics,
        [Since(4)] long TotalBytes,
        [Since(4)] long UsableBytes,
        [Since(5)] bool IsCordoned);

    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, long Bytes, long OffsetLag, bool IsFuture);
}

[Api(34, 1, 2, Flexible = 2)]
internal sealed record AlterReplicaLogDirsRequest(AlterReplicaLogDirsRequest.LogDir[] Directories)
{
    public sealed record LogDir(string Path, NamedPartitions[] Topics);
}

internal sealed record AlterReplicaLogDirsResponse(int ThrottleMs, AlterReplicaLogDirsResponse.Topic[] Topics)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, KafkaError Error);
}
