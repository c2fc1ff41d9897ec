using ClusterLog.Raft;

namespace ClusterLog.Broker.Replication.Shards;

/// <content>Since when the replica knows who leads, or that nobody does.</content>
internal sealed partial class Replica
{
    private ReplicaId _knownLeader;
    private Term _knownTerm;
    private long _knownSince;
    private Term _campaignedIn;

    /// <summary>
    /// For how many milliseconds the replica has known the present leader in its term; or, where it knows none, for how long
    /// there has been none. It begins with the replica's start, since nothing of that is kept on disk.
    /// </summary>
    public long LeaderKnownForMilliseconds => Math.Max(0, NowMilliseconds - _knownSince);

    // Without a leader terms come and go, and none of them is news.
    private void NoteLeader()
    {
        NoteCampaign();
        var leader = Leader;
        if (leader != _knownLeader || (!leader.IsNone && _core.Term != _knownTerm))
        {
            (_knownLeader, _knownTerm, _knownSince) = (leader, _core.Term, NowMilliseconds);
        }
    }

    // Where one vote is enough, nobody ever sees the candidate.
    private void NoteCampaign()
    {
        if (_core.Role is RaftRole.Candidate or RaftRole.Leader && _core.Term > _campaignedIn)
        {
            _campaignedIn = _core.Term;
            _shard.Services.Metrics.Campaigned();
        }
    }
}
