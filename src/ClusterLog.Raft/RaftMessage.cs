namespace ClusterLog.Raft;

/// <summary>
/// A message between two replicas of one group. The driver adds the group when it sends, and looks it up when it
/// receives. <see cref="Term"/> is the sender's term (in a pre-vote request: the term that it would campaign at).
/// <para>
/// A message has one receiver, and one owner at a time: to pass it on is to give it away. It does not change until its last
/// owner gives it back.
/// </para>
/// </summary>
internal abstract record RaftMessage(ReplicaId From, ReplicaId To, Term Term)
{
    private (ReplicaId From, ReplicaId To, Term Term) _address = (From, To, Term);

    public ReplicaId From { get => _address.From; init => _address.From = value; }

    public ReplicaId To { get => _address.To; init => _address.To = value; }

    public Term Term { get => _address.Term; init => _address.Term = value; }

    /// <summary>
    /// Its owner has done with it, and passes it to nobody: one that is of <see cref="SpareMessages"/> may become another
    /// message. Any other, and any copy, stays as it is.
    /// </summary>
    public virtual void GiveBack()
    {
    }

    private protected void Address(ReplicaId from, ReplicaId to, Term term) => _address = (from, to, term);
}

/// <summary>Asks whether a vote would be granted (thesis 9.6).</summary>
internal sealed record PreVoteRequest(
    ReplicaId From, ReplicaId To, Term Term, LogIndex LastIndex, Term LastTerm) : RaftMessage(From, To, Term);

/// <summary>Answers <see cref="PreVoteRequest"/>.</summary>
internal sealed record PreVoteResponse(
    ReplicaId From, ReplicaId To, Term Term, bool Granted) : RaftMessage(From, To, Term);

/// <summary>Asks for a vote; leaves only once the candidate's own (term, vote) is durable.</summary>
/// <param name="IsTransfer">The leader asked for this campaign: lease and check-quorum do not stand in its way.</param>
internal sealed record VoteRequest(
    ReplicaId From, ReplicaId To, Term Term, LogIndex LastIndex, Term LastTerm, bool IsTransfer)
    : RaftMessage(From, To, Term);

/// <summary>Answers <see cref="VoteRequest"/>.</summary>
internal sealed record VoteResponse(
    ReplicaId From, ReplicaId To, Term Term, bool Granted) : RaftMessage(From, To, Term);

/// <summary>The leader's sign of life; its commit is clamped to what the follower is known to match.</summary>
/// <param name="Round">
/// Counts the leader's questions in its term: an answer that carries it back proves that the sender was still followed
/// after it was asked (thesis 6.4). 0 while it has asked nothing.
/// </param>
/// <param name="Quiet">
/// The leader has nothing left to do and asks to fall quiet: a follower whose log ends at <paramref name="Commit"/>, all
/// committed, may stop its clock.
/// </param>
internal sealed record HeartbeatRequest(
    ReplicaId From, ReplicaId To, Term Term, LogIndex Commit, ulong Round = 0, bool Quiet = false)
    : RaftMessage(From, To, Term);

/// <summary>Answers <see cref="HeartbeatRequest"/>; unasked it wakes a quiet leader.</summary>
/// <param name="Round">The request's round.</param>
/// <param name="Quiet">The follower has stopped its clock, and relies on being woken.</param>
internal sealed record HeartbeatResponse(
    ReplicaId From, ReplicaId To, Term Term, ulong Round = 0, bool Quiet = false) : RaftMessage(From, To, Term);

/// <summary>
/// Gives a follower, whose next entries the leader's log no longer holds, the state that stands for them (paper 7). It
/// is answered by an <see cref="AppendResponse"/> at the snapshot's index or beyond.
/// </summary>
internal sealed record InstallSnapshotRequest(
    ReplicaId From, ReplicaId To, Term Term, RaftSnapshot Snapshot) : RaftMessage(From, To, Term);

/// <summary>A follower asks its leader for a read index (thesis 6.4).</summary>
/// <param name="Context">Names the read at the follower; never used twice, not even after a restart.</param>
internal sealed record ReadIndexRequest(
    ReplicaId From, ReplicaId To, Term Term, ulong Context) : RaftMessage(From, To, Term);

/// <summary>Answers <see cref="ReadIndexRequest"/>.</summary>
/// <param name="Context">The request's.</param>
/// <param name="Index">The read index; zero when refused.</param>
/// <param name="Refused">The leader is not ready, or has too many reads waiting.</param>
internal sealed record ReadIndexResponse(
    ReplicaId From, ReplicaId To, Term Term, ulong Context, LogIndex Index, bool Refused)
    : RaftMessage(From, To, Term);

/// <summary>Tells a follower to campaign at once, because the leader hands over to it (thesis 3.10).</summary>
internal sealed record TimeoutNowRequest(ReplicaId From, ReplicaId To, Term Term) : RaftMessage(From, To, Term);
