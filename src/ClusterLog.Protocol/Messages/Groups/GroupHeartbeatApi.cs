using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Joins a consumer group, or keeps a member alive and reports what it consumes.</summary>
/// <param name="MemberId">Chosen by the client: 1 to 128 bytes, never reused.</param>
/// <param name="MemberEpoch">Of the last response acted on; 0: join.</param>
/// <param name="WaitMs">How long the response may wait for a new assignment. Capped at a third of the session.</param>
/// <param name="SessionMs">
/// The member expires after this long without a heartbeat. 1,000 to 1,800,000; 0: 45,000.
/// </param>
/// <param name="InstanceId">A static member's stable id, up to 128 bytes, or empty.</param>
/// <param name="Rack">Where the member runs; may be empty.</param>
/// <param name="Topics">The topics to consume, which need not exist yet.</param>
/// <param name="Pattern">
/// More topics, present or future; <c>*</c> matches any characters. InvalidArgument if this and <c>topics</c> are
/// empty.
/// </param>
/// <param name="Owned">The partitions that the member consumes now.</param>
[WireRequest<GroupHeartbeatResponse>(21, Quota = ApiQuota.Essential)]
internal sealed partial record GroupHeartbeatRequest(
    string Group,
    string MemberId,
    long MemberEpoch,
    int WaitMs,
    int SessionMs,
    string InstanceId,
    string Rack,
    IReadOnlyList<string> Topics,
    string Pattern,
    IReadOnlyList<TopicPartitions> Owned)
{
    /// <summary>Whether the member holds back a partition until its <c>parents</c> are processed.</summary>
    [WireOptional]
    public bool KeepsOrder { get; init; }
}

/// <summary>The member's assignment. It must release all other partitions.</summary>
/// <param name="MemberEpoch">Increases with each assignment change.</param>
/// <param name="Assignment">The complete assignment.</param>
[WireRecord]
internal sealed partial record GroupHeartbeatResponse(long MemberEpoch, IReadOnlyList<AssignedPartition> Assignment);
