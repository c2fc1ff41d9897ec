using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Replication.Shards;

/// <summary>Tracks which leader a replica knows and since when, and reports each change. Runs on the replica's shard.</summary>
internal sealed class LeaderTracker(Replica replica, Shard shard, RaftCore core, ProposalQueue proposals)
{
    private ReplicaId _knownLeader;
    private Term _knownTerm;
    private long _knownSince = replica.NowMilliseconds;
    private Term _campaignedIn;
    private bool _wasLeader;

    // The term in which this replica led, until it learns of a successor or resigns.
    private Term? _ledIn;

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
            replica.Services.CountLeaderChange();
        }
        else if (_wasLeader && !leads)
        {
            proposals.OnLeadershipLost(core.Term);
        }

        _wasLeader = leads;
        ResignIfUnreplaced();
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

    // A successor's announcement normally replaces this leader's. None comes if it stepped down within its term, as
    // after losing its majority, or if the election that deposed it has failed.
    private void ResignIfUnreplaced()
    {
        if (!core.Leader.IsNone)
        {
            _ledIn = core.Role == RaftRole.Leader ? core.Term : null;
        }
        else if (_ledIn is { } term && (core.Term == term || core.Role != RaftRole.Follower))
        {
            _ledIn = null;
            replica.Services.Leaders.Resign(replica.Group, replica.Identity, term);
            shard.Announce(LeaderAnnouncement.Resignation(replica.Group, replica.Identity, term));
        }
    }

    // Where one vote is enough, nobody ever sees the candidate.
    private void NoteCampaign()
    {
        if (core.Role is RaftRole.Candidate or RaftRole.Leader && core.Term > _campaignedIn)
        {
            _campaignedIn = core.Term;
            replica.Services.CountElection();
        }
    }
}
