using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A member of a Raft group, as its leader sees it.</summary>
/// <param name="IsVoter">False for a member that is joining or leaving.</param>
/// <param name="IsFed">
/// It is connected, lags by at most ten election timeouts, and is not in a minority with a full disk. A voter with
/// this flag is <see href="docs/operations/monitoring.md#in-sync-replicas">in sync</see>.
/// </param>
/// <param name="EntriesBehind">Log entries that it is not known to have on disk.</param>
/// <param name="BytesBehind">Their approximate size.</param>
[WireRecord]
internal sealed partial record StatusFollower(
    int BrokerId, bool IsVoter, bool IsFed, long EntriesBehind, long BytesBehind)
{
    /// <summary>It is a learner that the group needs to have all its voters.</summary>
    [WireOptional]
    public bool IsRefilling { get; init; }
}
