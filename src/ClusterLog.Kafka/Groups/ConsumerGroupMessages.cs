using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Groups;

[Api(68, 0, 1, Flexible = 0)]
internal sealed record ConsumerGroupHeartbeatRequest(
    string Group, string MemberId, int MemberEpoch, string? InstanceId, string? Rack, int RebalanceMs, string[]? Topics, [Since(1)] string? Regex,
    string? Assignor, PartitionsById[]? Owned);

internal sealed record PartitionsById(Guid TopicId, int[] Partitions);

internal sealed record ConsumerGroupHeartbeatResponse(
    int ThrottleMs, KafkaError Error, string? Message, string? MemberId, int MemberEpoch, int IntervalMs, HeartbeatAssignment? Assignment);

internal sealed record HeartbeatAssignment(PartitionsById[] Topics);

[Api(69, 0, 1, Flexible = 0)]
internal sealed record ConsumerGroupDescribeRequest(string[] Groups, bool IncludeOperations);

internal sealed record ConsumerGroupDescribeResponse(int ThrottleMs, DescribedConsumerGroup[] Groups);

internal sealed record DescribedConsumerGroup(
    KafkaError Error, string? Message, string Group, string State, int Epoch, int AssignmentEpoch, string Assignor, DescribedConsumer[] Members,
    int Operations);

internal sealed record DescribedConsumer(
    string MemberId, string? InstanceId, string? Rack, int Epoch, string ClientId, string Host, string[] Topics, string? Regex,
    DescribedAssignment Assignment, DescribedAssignment Target, [Since(1)] sbyte MemberType);

internal sealed record DescribedAssignment(DescribedPartitions[] Topics);

internal sealed record DescribedPartitions(Guid TopicId, string Name, int[] Partitions);
