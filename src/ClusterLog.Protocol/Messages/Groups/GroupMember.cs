using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A member of a consumer group.</summary>
/// <param name="InstanceId">Empty unless the member is static.</param>
/// <param name="ClientName">From its handshake.</param>
/// <param name="Host">The address that it connects from.</param>
/// <param name="MemberEpoch">The epoch of its latest assignment.</param>
/// <param name="Topics">The topics that it subscribes to by name.</param>
/// <param name="Pattern">The pattern that it subscribes to, or empty.</param>
/// <param name="Assigned">The partitions that it may consume.</param>
/// <param name="Revoked">The partitions that it must release and has not yet released.</param>
[WireRecord]
internal sealed partial record GroupMember(
    string MemberId,
    string InstanceId,
    string ClientName,
    string Host,
    string Rack,
    long MemberEpoch,
    int SessionMs,
    IReadOnlyList<string> Topics,
    string Pattern,
    IReadOnlyList<TopicPartitions> Assigned,
    IReadOnlyList<TopicPartitions> Revoked);
