using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A member of a Raft group as the group's leader sees it.</summary>
/// <param name="BrokerId">The broker that it is on.</param>
/// <param name="IsVoter">Whether it is a voter; false while it is joining or leaving the group.</param>
/// <param name="IsFed">
/// Whether it is connected and lags by at most ten election timeouts (10 s by default). False if its disk is full while
/// a majority of the group's brokers has space.
/// </param>
/// <param name="EntriesBehind">The number of log entries that it has not confirmed as stored on disk.</param>
/// <param name="BytesBehind">The approximate size of those entries, in bytes.</param>
public sealed record FollowerStatus(BrokerId BrokerId, bool IsVoter, bool IsFed, long EntriesBehind, long BytesBehind)
{
    /// <summary>
    /// Whether it is a learner that is being rebuilt, as after a disk replacement, and the group has too few voters
    /// until it catches up.
    /// </summary>
    public bool IsRefilling { get; init; }

    /// <summary>Whether it votes and keeps up, so that the group can commit with it if another member stops.</summary>
    public bool IsInSync => IsVoter && IsFed;
}
