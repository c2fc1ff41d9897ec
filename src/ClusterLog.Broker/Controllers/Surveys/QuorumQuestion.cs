using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>Asks the controller how far the members of the metadata group are. The request has no fields.</summary>
internal static class QuorumQuestion
{
    public static readonly PeerCall<NoFields, QuorumState> Call = new(77);

    /// <summary>Has no members unless this broker is the controller.</summary>
    public static Task<QuorumState> DescribeAsync(IShards shards) => shards.AskAsync(
        GroupId.Metadata,
        static shard => shard.Find(GroupId.Metadata) is { Leads: true } leader ? Describe(leader) : new(0, 0, []));

    private static QuorumState Describe(Replica leader)
    {
        var last = (long)leader.Log.LastIndex.Value;
        var followers = FollowerLag.Of(leader)
            .Select(lag => new QuorumMember(lag.Follower.Value, lag.IsVoter, lag.IsFed, last - lag.Entries));
        return new(
            (long)leader.Term.Value,
            (long)leader.Commit.Value,
            [new(leader.Identity.Value, true, true, last), .. followers]);
    }
}

/// <summary>The metadata group as its leader sees it. The leader is the first member.</summary>
[WireRecord]
internal sealed partial record QuorumState(long Term, long CommitIndex, IReadOnlyList<QuorumMember> Members)
    : IPeerMessage<QuorumState>;

/// <summary>A replica of the metadata log.</summary>
[WireRecord]
internal sealed partial record QuorumMember(int Broker, bool IsVoter, bool KeepsUp, long LastIndex);
