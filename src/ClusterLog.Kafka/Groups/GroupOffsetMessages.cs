using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Groups;

[Api(8, 0, 9, Flexible = 8)]
internal sealed record OffsetCommitRequest(
    string Group, [Since(1, Default = -1)] int Generation, [Since(1)] string MemberId, [Since(7)] string? InstanceId,
    [Since(2), Until(4)] long RetentionMs, CommitTopic[] Topics);

internal sealed record CommitTopic(string Name, CommitPartition[] Partitions);

internal sealed record CommitPartition(
    int Partition, long Offset, [Since(6, Default = -1)] int LeaderEpoch, [Since(1), Until(1)] long Timestamp, string? Metadata);

internal sealed record OffsetCommitResponse([Since(3)] int ThrottleMs, TopicErrors[] Topics);

internal sealed record TopicErrors(string Name, PartitionError[] Partitions);

internal sealed record PartitionError(int Partition, KafkaError Error);

[Api(9, 0, 9, Flexible = 6)]
internal sealed record OffsetFetchRequest(
    [Until(7)] string Group, [Until(7)] NamedPartitions[]? Topics, [Since(8)] OffsetQuery[] Groups, [Since(7)] bool RequireStable);

internal sealed record OffsetQuery(string Group, [Since(9)] string? MemberId, [Since(9, Default = -1)] int MemberEpoch, NamedPartitions[]? Topics);

internal sealed record NamedPartitions(string Name, int[] Partitions);

internal sealed record OffsetFetchResponse(
    [Since(3)] int ThrottleMs, [Until(7)] TopicOffsets[] Topics, [Since(2), Until(7)] KafkaError Error, [Since(8)] GroupOffsets[] Groups);

internal sealed record GroupOffsets(string Group, TopicOffsets[] Topics, KafkaError Error);

internal sealed record TopicOffsets(string Name, StoredOffset[] Partitions);

internal sealed record StoredOffset(
    int Partition, long Offset, [Since(5)] int LeaderEpoch, string? Metadata, KafkaError Error);

[Api(47, 0, 0)]
internal sealed record OffsetDeleteRequest(string Group, NamedPartitions[] Topics);

internal sealed record OffsetDeleteResponse(KafkaError Error, int ThrottleMs, TopicErrors[] Topics);
