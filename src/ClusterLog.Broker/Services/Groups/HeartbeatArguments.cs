using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>A member's heartbeat, before validation. A session of 0 means the default.</summary>
internal sealed record HeartbeatArguments(
    string Group,
    string MemberId,
    long MemberEpoch,
    int WaitMs,
    int SessionMs,
    string InstanceId,
    string Rack,
    IReadOnlyList<string> Topics,
    string Pattern,
    IReadOnlyList<TopicPartitions> Owned,
    bool KeepsOrder = false);
