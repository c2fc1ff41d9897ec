using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Groups;

[Api(11, 0, 9, Flexible = 6)]
internal sealed record JoinGroupRequest(
    string Group, int SessionMs, [Since(1, Default = -1)] int RebalanceMs, string MemberId, [Since(5)] string? InstanceId,
    string ProtocolType, JoinProtocol[] Protocols, [Since(8)] string? Reason);

internal sealed record JoinProtocol(string Name, byte[] Metadata);

internal sealed record JoinGroupResponse(
    [Since(2)] int ThrottleMs, KafkaError Error, int Generation, [Since(7)] string? ProtocolType, string Protocol, string Leader,
    [Since(9)] bool SkipAssignment, string MemberId, JoinedMember[] Members);

internal sealed record JoinedMember(string MemberId, [Since(5)] string? InstanceId, byte[] Metadata);

[Api(14, 0, 5, Flexible = 4)]
internal sealed record SyncGroupRequest(
    string Group, int Generation, string MemberId, [Since(3)] string? InstanceId, [Since(5)] string? ProtocolType, [Since(5)] string? Protocol,
    SyncAssignment[] Assignments);

internal sealed record SyncAssignment(string MemberId, byte[] Assignment);

internal sealed record SyncGroupResponse(
    [Since(1)] int ThrottleMs, KafkaError Error, [Since(5)] string? ProtocolType, [Since(5)] string? Protocol, byte[] Assignment);

[Api(12, 0, 4, Flexible = 4)]
internal sealed record HeartbeatRequest(string Group, int Generation, string MemberId, [Since(3)] string? InstanceId);

internal sealed record HeartbeatResponse([Since(1)] int ThrottleMs, KafkaError Error);

[Api(13, 0, 5, Flexible = 4)]
internal sealed record LeaveGroupRequest(string Group, [Until(2)] string MemberId, [Since(3)] LeavingMember[] Members);

internal sealed record LeavingMember(string MemberId, string? InstanceId, [Since(5)] string? Reason);

internal sealed record LeaveGroupResponse([Since(1)] int ThrottleMs, KafkaError Error, [Since(3)] LeftMember[] Members);

internal sealed record LeftMember(string MemberId, string? InstanceId, KafkaError Error);
