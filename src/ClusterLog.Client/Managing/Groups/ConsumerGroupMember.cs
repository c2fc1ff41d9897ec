using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A member of a consumer group.</summary>
/// <param name="MemberId">The member's id, which changes each time it joins.</param>
/// <param name="InstanceId">A static member's id, which is stable across restarts; empty for other members.</param>
/// <param name="ClientName">The name of its client.</param>
/// <param name="Host">The host that it connects from.</param>
/// <param name="Rack">The rack or zone that it reports; empty if none.</param>
/// <param name="SessionTimeout">How long it may go without a heartbeat before it is removed from the group.</param>
/// <param name="Topics">The topics that it subscribes to by name.</param>
/// <param name="Pattern">A pattern for additional topics, where <c>*</c> matches any characters; empty if none.</param>
/// <param name="Assigned">The partitions assigned to the member.</param>
/// <param name="Revoked">The partitions that are being revoked and that it has not released yet.</param>
public sealed record ConsumerGroupMember(
    string MemberId,
    string InstanceId,
    string ClientName,
    string Host,
    string Rack,
    TimeSpan SessionTimeout,
    IReadOnlyList<string> Topics,
    string Pattern,
    IReadOnlyList<TopicPartition> Assigned,
    IReadOnlyList<TopicPartition> Revoked);
