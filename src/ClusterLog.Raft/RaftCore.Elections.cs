using ClusterLog.Raft.Quorum;

namespace ClusterLog.Raft;

internal sealed partial class RaftCore
{
    /// <summary>The most ticks that a follower waits to campaign once its leader's broker is down.</summary>
    private const int PeerDownTicksMax = 3;

    private bool _isOwnVoteDurable;
    private ReplicaId _suspect;

    /// <summary>Whether this replica has voted for another, and has not heard since how that election ended.</summary>
    public bool AwaitsElectionResult { get; private set; }

    /// <summary>Starts an election now, with a pre-vote where the options ask for it. Ignored by a leader, and by a
    /// replica that is no voter.</summary>
    public void Campaign()
    {
        if (Role == RaftRole.Leader || !IsPromotable)
        {
            return;
        }

        if (_options.PreVote)
        {
            StartPreVote();
        }
        else
        {
            StartVote(isTransfer: false);
        }
    }

    private void TickElection()
    {
        _electionElapsed += CountsTowardsTimeouts ? 1 : 0;
        var isAlone = Configuration.IsOnlyVoter(_self) && Role == RaftRole.Follower;
        if (!isAlone && _electionElapsed < _electionTimeout)
        {
            return;
        }

        // A replica whose disk hangs could not write its vote, and one whose vote is not yet written cannot have lost:
        // to campaign again would only raise the term (raft-notes rule 13).
        if (IsStorageStalled || (Role == RaftRole.Candidate && !_isOwnVoteDurable))
        {
            return;
        }

        _electionElapsed = 0;
        if (IsPromotable)
        {
            Campaign();
            return;
        }

        // Its leader may have fallen quiet without it, and no campaign of ours will wake it.
        if (_options.QuietGroups)
        {
            AskForSignOfLife();
        }

        if (!Leader.IsNone)
        {
            // Nobody asks this replica to elect another; that the leader is gone it must know all the same.
            BecomeFollower(Term, ReplicaId.None);
        }
    }

    private void StartPreVote()
    {
        // The term stays, and so does the vote: a pre-vote promises nothing (thesis 9.6).
        Wake();
        Role = RaftRole.PreCandidate;
        Leader = ReplicaId.None;
        _votes.Clear();
        DrawElectionTimeout(heedsPriorities: false);
        _electionElapsed = 0;
        foreach (var voter in Configuration.Voters)
        {
            if (voter != _self)
            {
                Output.Messages.Add(new PreVoteRequest(_self, voter, Term.Next, _log.LastIndex, _log.LastTerm));
            }
        }

        _votes.Record(_self, granted: true);
        DecidePreVote();
    }

    private void StartVote(bool isTransfer)
    {
        EnterTerm(Term.Next, ReplicaId.None);
        Role = RaftRole.Candidate;
        _vote = _self;
        _isOwnVoteDurable = false;
        foreach (var voter in Configuration.Voters)
        {
            if (voter != _self)
            {
                // Not before (term, vote) is durable: else a crash could let us campaign at this term twice, the
                // second time with a shorter log (raft-notes rule 8).
                Output.MessagesAfterDurable.Add(
                    new VoteRequest(_self, voter, Term, _log.LastIndex, _log.LastTerm, isTransfer));
            }
        }
    }

    private void CountOwnVote()
    {
        _isOwnVoteDurable = true;
        _votes.Record(_self, granted: true);
        DecideVote();
    }

    private void HandlePreVote(PreVoteRequest request)
    {
        var mayVote = request.Term > Term || _vote == request.From || (_vote.IsNone && Leader.IsNone);
        var granted = mayVote && IsUpToDate(request.LastIndex, request.LastTerm);

        // A grant speaks of the term that was asked for, a rejection of ours, so that a candidate left behind learns it.
        Output.MessagesAfterDurable.Add(
            new PreVoteResponse(_self, request.From, granted ? request.Term : Term, granted));
        RepeatPreVote(request);
    }

    private void HandlePreVoteResponse(PreVoteResponse response)
    {
        if (Role != RaftRole.PreCandidate || (response.Granted && response.Term != Term.Next))
        {
            return;
        }

        _votes.Record(response.From, response.Granted);
        DecidePreVote();
    }

    private void DecidePreVote()
    {
        switch (_votes.Result)
        {
            case VoteResult.Won:
                StartVote(isTransfer: false);
                break;
            case VoteResult.Lost:
                BecomeFollower(Term, ReplicaId.None);
                break;
            default:
                break;
        }
    }

    private void HandleVote(VoteRequest request)
    {
        // At most one vote a term, and only for a log that holds all that was committed (paper 5.2, 5.4.1).
        var mayVote = _vote == request.From || (_vote.IsNone && Leader.IsNone);
        var granted = mayVote && IsUpToDate(request.LastIndex, request.LastTerm);
        if (granted)
        {
            _vote = request.From;
            AwaitsElectionResult = true;
            _electionElapsed = 0;
        }

        Output.MessagesAfterDurable.Add(new VoteResponse(_self, request.From, Term, granted));
    }

    private void HandleVoteResponse(VoteResponse response)
    {
        if (Role == RaftRole.Candidate)
        {
            _votes.Record(response.From, response.Granted);
            DecideVote();
            RetrySoonIfSplit();
        }
    }

    private void DecideVote()
    {
        switch (_votes.Result)
        {
            case VoteResult.Won:
                BecomeLeader();
                break;
            case VoteResult.Lost:
                BecomeFollower(Term, ReplicaId.None);
                break;
            default:
                break;
        }
    }

    private void HandleTimeoutNow()
    {
        // The leader waits for nobody else, so there is no pre-vote: it would be refused by those it still leads.
        if (Role != RaftRole.Leader && IsPromotable && !IsStorageStalled)
        {
            StartVote(isTransfer: true);
        }
    }

    private bool IsUpToDate(LogIndex lastIndex, Term lastTerm)
        => lastTerm > _log.LastTerm || (lastTerm == _log.LastTerm && lastIndex >= _log.LastIndex);

    private void DrawElectionTimeout(bool heedsPriorities)
        => _electionTimeout = _options.ElectionTicks + _random.Next(_options.ElectionTicks)
            + (heedsPriorities ? Rank() * _options.ElectionTicks / RankMax : 0);
}
