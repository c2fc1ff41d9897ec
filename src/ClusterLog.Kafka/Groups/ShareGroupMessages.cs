using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Groups;

[Api(76, 1, 1, Flexible = 0)]
internal sealed record ShareGroupHeartbeatRequest(
    string Group, string MemberId, int MemberEpoch, string? Rack, string[]? Topics);

internal sealed record ShareGroupHeartbeatResponse(
    int ThrottleMs,
    KafkaError Error,
    string? Message,
    string? MemberId,
    int MemberEpoch,
    int IntervalMs,
    HeartbeatAssignment? Assignment);

[Api(77, 1, 1, Flexible = 0)]
internal sealed record ShareGroupDescribeRequest(string[] Groups, bool IncludeOperations);

internal sealed record ShareGroupDescribeResponse(int ThrottleMs, DescribedShareGroup[] Groups);

internal sealed record DescribedShareGroup(
    KafkaError Error,
    string? Message,
    string Group,
    string State,
    int Epoch,
    int AssignmentEpoch,
    string Assignor,
    DescribedShareMember[] Members,
    int Operations);

internal sealed record DescribedShareMember(
    string MemberId,
    string? Rack,
    int Epoch,
    string ClientId,
    string Host,
    string[] Topics,
    DescribedAssignment Assignment);

[Api(90, 0, 1, Flexible = 0)]
internal sealed record DescribeShareGroupOffsetsRequest(ShareOffsetQuery[] Groups);

/// <summary>Null topics stand for all of the group's.</summary>
internal sealed record ShareOffsetQuery(string Group, NamedPartitions[]? Topics);

internal sealed record DescribeShareGroupOffsetsResponse(int ThrottleMs, ShareGroupOffsets[] Groups);

internal sealed record ShareGroupOffsets(string Group, ShareTopicOffsets[] Topics, KafkaError Error, string? Message);

internal sealed record ShareTopicOffsets(string Name, Guid TopicId, SharePartitionOffset[] Partitions);

internal sealed record SharePartitionOffset(
    int Partition, long StartOffset, int LeaderEpoch, [Since(1)] long Lag, KafkaError Error, string? Message);

[Api(91, 0, 0, Flexible = 0)]
internal sealed record AlterShareGroupOffsetsRequest(string Group, ShareTopicStarts[] Topics);

internal sealed record ShareTopicStarts(string Name, SharePartitionStart[] Partitions);

internal sealed record SharePartitionStart(int Partition, long StartOffset);

internal sealed record AlterShareGroupOffsetsResponse(
    int ThrottleMs, KafkaError Error, string? Message, AlteredShareTopic[] Topics);

internal sealed record AlteredShareTopic(string Name, Guid TopicId, AlteredSharePartition[] Partitions);

internal sealed record AlteredSharePartition(int Partition, KafkaError Error, string? Message);

[Api(92, 0, 0, Flexible = 0)]
internal sealed record DeleteShareGroupOffsetsRequest(string Group, ShareTopicName[] Topics);

internal sealed record ShareTopicName(string Name);

internal sealed record DeleteShareGroupOffsetsResponse(
    int ThrottleMs, KafkaError Error, string? Message, DeletedShareTopic[] Topics);

internal sealed record DeletedShareTopic(string Name, Guid TopicId, KafkaError Error, string? Message);
