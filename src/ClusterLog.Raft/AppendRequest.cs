namespace ClusterLog.Raft;

/// <summary>Replicates entries that follow (<paramref name="PreviousIndex"/>, <paramref name="PreviousTerm"/>).</summary>
internal sealed record AppendRequest(
    ReplicaId From,
    ReplicaId To,
    Term Term,
    LogIndex PreviousIndex,
    Term PreviousTerm,
    LogIndex Commit,
    IReadOnlyList<LogEntry> Entries) : RaftMessage(From, To, Term)
{
    /// <summary>A spare keeps room for no more entries: longer appends are for followers that catch up.</summary>
    private const int SpareEntriesMax = 1024;

    // Where it goes when it is given back. Invariant: while there is one, Entries is a list that no other message has.
    private Spares<AppendRequest>? _home;

    private AppendRequest(AppendRequest original)
        : base(original)
    {
        (PreviousIndex, PreviousTerm, Commit) = (original.PreviousIndex, original.PreviousTerm, original.Commit);
        Entries = [.. original.Entries];
    }

    public LogIndex PreviousIndex { get; private set; } = PreviousIndex;

    public Term PreviousTerm { get; private set; } = PreviousTerm;

    public LogIndex Commit { get; private set; } = Commit;

    /// <summary>A spare one, or else a new one.</summary>
    /// <param name="spares">Where it comes from and goes back to; null for one that is never used again.</param>
    /// <param name="entries">Its entries: none yet, for the caller to add before it passes the message on.</param>
    public static AppendRequest Of(
        SpareMessages? spares,
        ReplicaId from,
        ReplicaId to,
        Term term,
        LogIndex previousIndex,
        Term previousTerm,
        LogIndex commit,
        out List<LogEntry> entries)
    {
        var request = spares?.Requests.Take() ?? new(default, default, default, default, default, default, new List<LogEntry>());
        request._home = spares?.Requests;
        request.Address(from, to, term);
        (request.PreviousIndex, request.PreviousTerm, request.Commit) = (previousIndex, previousTerm, commit);
        entries = (List<LogEntry>)request.Entries;
        return request;
    }

    /// <inheritdoc/>
    public override void GiveBack()
    {
        if (Interlocked.Exchange(ref _home, null) is { } home && Entries is List<LogEntry> { Capacity: <= SpareEntriesMax } entries)
        {
            // From nobody to nobody: any core would refuse it.
            Address(default, default, default);
            entries.Clear();
            home.Add(this);
        }
    }
}
