namespace ClusterLog.Raft;

/// <content>Following a leader, and what a message of another term does.</content>
internal sealed partial class RaftCore
{
    /// <summary>Follows the sender of a leader's message, which there can be but one of in a term (paper 5.2).</summary>
    private void FollowLeader(ReplicaId leader)
    {
        if (Role == RaftRole.Leader || (!Leader.IsNone && Leader != leader))
        {
            throw Violation($"Replica {leader} also claims to be the leader of term {Term}");
        }

        if (Role != RaftRole.Follower || Leader != leader)
        {
            BecomeFollower(Term, leader);
        }

        _electionElapsed = 0;
    }

    /// <summary>Decides whether a message of a higher term is heard, and enters that term where it proves it.</summary>
    private bool TryEnterTerm(RaftMessage message)
    {
        switch (message)
        {
            case PreVoteRequest:
                return !HoldsLease;
            case VoteRequest request:
                // While a leader is heard of nobody deposes it (thesis 4.2.3), unless it asked for that (3.10).
                if (HoldsLease && !request.IsTransfer)
                {
                    return false;
                }

                BecomeFollower(message.Term, ReplicaId.None);
                return true;
            case PreVoteResponse { Granted: true }:
                // The term is the one that we would campaign at; nobody is in it yet.
                return true;
            default:
                BecomeFollower(message.Term, ReplicaId.None);
                return true;
        }
    }

    /// <summary>True while this replica has a leader that it heard of within the shortest election timeout.</summary>
    private bool HoldsLease => _options.CheckQuorum && !Leader.IsNone && _electionElapsed < _options.ElectionTicks;

    private void StepLowerTerm(RaftMessage message)
    {
        switch (message)
        {
            case AppendRequest or HeartbeatRequest or InstallSnapshotRequest when _options.CheckQuorum || _options.PreVote:
                // Our term was raised while we were cut off, and we no longer campaign for votes that leases refuse:
                // the old leader must learn the term, or it would feed us in vain for ever. Index 0 says nothing.
                Output.MessagesAfterDurable.Add(new AppendResponse(
                    _self, message.From, Term, LogIndex.Zero, Rejected: true, LogIndex.Zero, Term.Zero));
                break;
            case PreVoteRequest:
                Output.MessagesAfterDurable.Add(new PreVoteResponse(_self, message.From, Term, Granted: false));
                break;
            default:
                break;
        }
    }

    private void BecomeFollower(Term term, ReplicaId leader)
    {
        EnterTerm(term, leader);
        Role = RaftRole.Follower;
    }

    private void EnterTerm(Term term, ReplicaId leader)
    {
        Wake();
        if (term > Term)
        {
            // Only a new term clears the vote: a step-down within one must not make room for a second (paper 5.2).
            Term = term;
            _vote = ReplicaId.None;
        }

        // Preferences are heeded once after a leader was known: those preferred may have logs with which they cannot win,
        // and the one who can must get its turn.
        var heedsPriorities = !leader.IsNone || !Leader.IsNone;
        Leader = leader;
        TermStartIndex = LogIndex.Zero;
        _transferee = ReplicaId.None;
        _isResigning = false;
        _suspect = ReplicaId.None;
        AwaitsElectionResult = false;
        _electionElapsed = 0;
        _heartbeatElapsed = 0;
        _votes.Clear();
        _uncommitted.Clear();
        FailReads();
        DrawElectionTimeout(heedsPriorities);
    }
}
