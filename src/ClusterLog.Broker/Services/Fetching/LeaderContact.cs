using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>
/// Decides whether a link's fetch must confirm leadership, so that a deposed leader's end does not count as zero lag.
/// Confirming every fetch would keep idle partitions awake.
/// </summary>
internal static class LeaderContact
{
    // Two ping intervals, and less than it takes followers to suspect a leader.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Whether another replica may have been elected without this leader's knowledge.</summary>
    public static bool IsInDoubt(Replica replica, IPeerRequests peers)
    {
        var voters = replica.Configuration.Voters;
        var heard = 0;
        foreach (var voter in voters)
        {
            heard += voter == replica.Identity || peers.SilenceOf(voter) < SilenceMax ? 1 : 0;
        }

        return 2 * heard <= voters.Length || replica.IsBeingHandedOver;
    }
}
