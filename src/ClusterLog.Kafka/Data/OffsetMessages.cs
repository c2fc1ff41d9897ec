using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Data;

[Api(2, 1, 11, Flexible = 6)]
internal sealed record ListOffsetsRequest(
    int ReplicaId, [Since(2)] sbyte IsolationLevel, ListOffsetsRequest.Topic[] Topics, [Since(10)] int TimeoutMs = 0)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, [Since(4, Default = -1)] int CurrentLeaderEpoch, long Timestamp);
}

internal sealed record ListOffsetsResponse([Since(2)] int ThrottleMs, ListOffsetsResponse.Topic[] Topics)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, KafkaError Error, long Timestamp, long Offset, [Since(4)] int LeaderEpoch);
}

[Api(23, 2, 4, Flexible = 4)]
internal sealed record OffsetForLeaderEpochRequest([Since(3)] int ReplicaId, OffsetForLeaderEpochRequest.Topic[] Topics)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, int CurrentLeaderEpoch, int LeaderEpoch);
}

internal sealed record OffsetForLeaderEpochResponse(int ThrottleMs, OffsetForLeaderEpochResponse.Topic[] Topics)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(KafkaError Error, int Index, int LeaderEpoch, long EndOffset);
}

[Api(21, 0, 2, Flexible = 2)]
internal sealed record DeleteRecordsRequest(DeleteRecordsRequest.Topic[] Topics, int TimeoutMs)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, long Offset);
}

internal sealed record DeleteRecordsResponse(int ThrottleMs, DeleteRecordsResponse.Topic[] Topics)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, long LowWatermark, KafkaError Error);
}
