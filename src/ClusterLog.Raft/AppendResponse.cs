namespace ClusterLog.Raft;

/// <summary>Answers <see cref="AppendRequest"/>.</summary>
/// <param name="Index">Accepted: the last index verified and durable. Rejected: the request's previous index.</param>
/// <param name="HintIndex">Rejected: the last index at which the follower's log may agree with the leader's.</param>
/// <param name="HintTerm">Rejected: the follower's term at the hint.</param>
internal sealed record AppendResponse(
    ReplicaId From, ReplicaId To, Term Term, LogIndex Index, bool Rejected, LogIndex HintIndex, Term HintTerm)
    : RaftMessage(From, To, Term)
{
    // Where it goes when it is given back. No part of what it says: neither copied nor compared.
    private Spares<AppendResponse>? _home;

    private AppendResponse(AppendResponse original)
        : base(original) =>
        (Index, Rejected, HintIndex, HintTerm) = (original.Index, original.Rejected, original.HintIndex, original.HintTerm);

    public LogIndex Index { get; private set; } = Index;

    public bool Rejected { get; private set; } = Rejected;

    public LogIndex HintIndex { get; private set; } = HintIndex;

    public Term HintTerm { get; private set; } = HintTerm;

    /// <summary>A spare one, or else a new one.</summary>
    /// <param name="spares">Where it comes from and goes back to; null for one that is never used again.</param>
    public static AppendResponse Of(
        SpareMessages? spares,
        ReplicaId from,
        ReplicaId to,
        Term term,
        LogIndex index,
        bool rejected,
        LogIndex hintIndex,
        Term hintTerm)
    {
        var response = spares?.Responses.Take() ?? new(default, default, default, default, default, default, default);
        response._home = spares?.Responses;
        response.Address(from, to, term);
        (response.Index, response.Rejected, response.HintIndex, response.HintTerm) = (index, rejected, hintIndex, hintTerm);
        return response;
    }

    /// <inheritdoc/>
    public override void GiveBack()
    {
        if (Interlocked.Exchange(ref _home, null) is { } home)
        {
            // From nobody to nobody: any core would refuse it.
            Address(default, default, default);
            home.Add(this);
        }
    }

    public bool Equals(AppendResponse? other) => base.Equals(other)
        && (Index, Rejected, HintIndex, HintTerm) == (other.Index, other.Rejected, other.HintIndex, other.HintTerm);

    public override int GetHashCode() => HashCode.Combine(base.GetHashCode(), Index, Rejected, HintIndex, HintTerm);
}
