using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Replication.Shards;

/// <summary>Tracks which leader a replica knows and since when, and reports each change. Runs on the replica's shard.</summary>
internal sealed class LeaderTracker(Replica replica, RaftCore core, ProposalQueue proposals)
{
    private ReplicaId _knownLeader;
    private Term _knownTerm;
    private long _knownSince = replica.NowMilliseconds;
    private Term _campaignedIn;
    private bool _wasLeader;

    /// <summary>
    /// For how many milliseconds the replica has known the present leader in its term; or, where it knows none, for how long
    /// there has been none. It begins with the replica's start, since nothing of that is kept on disk.
    /// </summary>
    public long LeaderKnownForMilliseconds => Math.Max(0, replica.NowMilliseconds - _knownSince);

    public void OnStateChanged()
    {
        NoteLeader();
        var leads = core.Role == RaftRole.Leader;
        if (replica.Services.Logger.IsEnabled(LogLevel.Debug))
        {
            var (leader, role) = (ReplicaText.Leader(core.Leader), ReplicaText.Role(core.Role));
            replica.Services.Logger.LeaderChanged(
                replica.Group, replica.Name, core.Leader, core.Term, core.Role, leader, role);
        }

        replica.Services.Leaders.Update(replica.Group, core.Term, replica.HasCaughtUp ? core.Leader : ReplicaId.None);
        if (leads && !_wasLeader)
        {
            replica.Services.Metrics.BecameLeader();
        }
        else if (_wasLeader && !leads)
        {
            proposals.OnLeadershipLost(core.Term);
        }

        _wasLeader = leads;
        replica.Machine.OnLeaderChanged(core.Leader, leads);
    }

    // Without a leader terms come and go, and none of them is news.
    public void NoteLeader()
    {
        NoteCampaign();
        var leader = replica.Leader;
        if (leader != _knownLeader || (!leader.IsNone && core.Term != _knownTerm))
        {
            (_knownLeader, _knownTerm, _knownSince) = (leader, core.Term, replica.NowMilliseconds);
        }
    }

    // Where one vote is enough, nobody ever sees the candidate.
    private void NoteCampaign()
    {
        if (core.Role is RaftRole.Candidate or RaftRole.Leader && core.Term > _campaignedIn)
        {
            _campaignedIn = core.Term;
            replica.Services.Metrics.Campaigned();
        }
    }
}
