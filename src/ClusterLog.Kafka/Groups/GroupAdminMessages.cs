using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Groups;

[Api(10, 0, 6, Flexible = 3)]
internal sealed record FindCoordinatorRequest([Until(3)] string Key, [Since(1)] sbyte KeyType, [Since(4)] string[] Keys);

internal sealed record FindCoordinatorResponse(
    [Since(1)] int ThrottleMs, [Until(3)] KafkaError Error, [Since(1), Until(3)] string? Message, [Until(3)] int NodeId, [Until(3)] string Host,
    [Until(3)] int Port, [Since(4)] FoundCoordinator[] Coordinators);

internal sealed record FoundCoordinator(string Key, int NodeId, string Host, int Port, KafkaError Error, string? Message);

[Api(15, 0, 6, Flexible = 5)]
internal sealed record DescribeGroupsRequest(string[] Groups, [Since(3)] bool IncludeOperations);

internal sealed record DescribeGroupsResponse([Since(1)] int ThrottleMs, DescribedGroup[] Groups);

internal sealed record DescribedGroup(
    KafkaError Error, [Since(6)] string? Message, string Group, string State, string ProtocolType, string Protocol,
    DescribedMember[] Members, [Since(3)] int Operations);

internal sealed record DescribedMember(string MemberId, [Since(4)] string? InstanceId, string ClientId, string Host, byte[] Metadata, byte[] Assignment);

[Api(16, 0, 5, Flexible = 3)]
internal sealed record ListGroupsRequest([Since(4)] string[] States, [Since(5)] string[] Types);

internal sealed record ListGroupsResponse([Since(1)] int ThrottleMs, KafkaError Error, GroupListing[] Groups);

internal sealed record GroupListing(string Group, string ProtocolType, [Since(4)] string State, [Since(5)] string Type);

[Api(42, 0, 2, Flexible = 2)]
internal sealed record DeleteGroupsRequest(string[] Groups);

internal sealed record DeleteGroupsResponse(int ThrottleMs, DeletedGroup[] Groups);

internal sealed record DeletedGroup(string Group, KafkaError Error);
