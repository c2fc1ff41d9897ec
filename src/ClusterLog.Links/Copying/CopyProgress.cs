using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Links.Sources;

namespace ClusterLog.Links.Copying;

/// <summary>
/// How far one partition is fetched and committed, and how far behind the source that is. Times are Unix milliseconds.
/// Not thread safe.
/// </summary>
internal sealed class CopyProgress(MirrorPosition position)
{
    /// <summary>An idle partition stores a checkpoint at least this often.</summary>
    public const long IdleCheckpointMs = 600_000;

    /// <summary>A partition without an answer for this long no longer counts as connected.</summary>
    private const long AnswerAgeMsMax = 3_000;

    private readonly CatchUpTimeline _timeline = new();
    private long _beganAtMs;
    private long _answeredAtMs;

    public MirrorPosition Committed { get; private set; } = position;

    /// <summary>Where the next fetch starts. Invariant: Committed.End &lt;= Next.</summary>
    public long Next { get; private set; }

    /// <summary>The source's mark at <see cref="Next"/>.</summary>
    public long Mark { get; private set; }

    /// <summary>The source's high watermark when it was last read; -1 if unknown.</summary>
    public long SourceEnd { get; set; } = -1;

    /// <summary>The source's tombstone horizon when the mirror began to hold records.</summary>
    public long FirstHorizon { get; private set; }

    /// <summary>The newest timestamp in the last committed batch; 0 if unknown.</summary>
    public long LastTimestampMs { get; set; }

    public long CaughtUpAtMs => _timeline.CaughtUpAtMs;

    /// <summary>Every tombstone that the mirror still needs was written at the source after this time.</summary>
    public long SafeAtMs => Math.Max(_beganAtMs, _timeline.CaughtUpAt(Next));

    /// <summary>Whether the first copy has yet to begin, so that it may start anywhere.</summary>
    public bool IsFresh => CaughtUpAtMs == 0 && (_beganAtMs == 0 || Next == Committed.Start);

    /// <summary>Whether the source has answered since the last <see cref="Resume"/>.</summary>
    public bool IsAnswered => _answeredAtMs > 0;

    /// <summary>The checkpoint to commit after everything that is fetched.</summary>
    public MirrorCheckpoint Checkpoint => new(Mark, SourceEnd, _timeline.CaughtUpAt(Next), SafeAtMs, FirstHorizon);

    /// <summary>Continues at the log's end, and forgets what was fetched beyond it.</summary>
    public void Resume(MirrorPosition stored)
    {
        var checkpoint = stored.Checkpoint;
        Commit(stored);
        (Next, Mark, FirstHorizon) = (stored.End, checkpoint.Mark, checkpoint.TombstoneHorizon);
        (_beganAtMs, _answeredAtMs) = (checkpoint.SafeAtMs, 0);
        SourceEnd = SourceEnd < 0 && checkpoint != MirrorCheckpoint.None ? checkpoint.SourceEnd : SourceEnd;
    }

    public void Commit(MirrorPosition stored)
    {
        // The answer to an append can arrive after the fence that follows it.
        Committed = Committed.IsFenced ? Committed : stored;
        _timeline.Commit(Committed.End, stored.Checkpoint.CaughtUpAtMs);
    }

    /// <summary>Notes a successful fetch from <see cref="Next"/>.</summary>
    /// <param name="acceptsGap">Whether tombstones that are gone by now no longer matter.</param>
    public void Advance(in FetchedPartition fetched, FetchTimes times, bool acceptsGap)
    {
        if (IsFresh || acceptsGap)
        {
            (_beganAtMs, FirstHorizon) = (times.AskedAtMs, fetched.TombstoneHorizon ?? 0);
        }

        if (fetched.NextOffset >= Next)
        {
            (Next, Mark) = (fetched.NextOffset, fetched.Mark);
        }

        (SourceEnd, _answeredAtMs) = (fetched.Range.End, times.AnsweredAtMs);
        _timeline.Observe(times.AskedAtMs, SourceEnd);
        _timeline.Commit(Committed.End, storedMs: 0);
    }

    /// <summary>Moves past records that the source has deleted.</summary>
    public void Skip(SourceRange range, long mark) => (Next, Mark, SourceEnd) = (range.Start, mark, range.End);

    /// <summary>Whether the log remembers a transaction that the link has copied whole by now.</summary>
    public bool HasWholeTransactions(long wholeAtMs) =>
        !Committed.Transactions.IsEmpty && Committed.Transactions[0].SeenAtMs < wholeAtMs;

    /// <summary>Null if the next append has no transaction to add or to forget.</summary>
    public MirrorTransactionsCommand? ChangeTransactions(IReadOnlyList<CopiedTransaction> added, long wholeAtMs) =>
        added.Count > 0 || HasWholeTransactions(wholeAtMs)
            ? new(wholeAtMs, CopiedTransaction.Limit(added, CopiedTransaction.PerPartitionMax))
            : null;

    /// <summary>Whether an idle partition must store a checkpoint, for a later leader to start from.</summary>
    /// <param name="intervalMs">How old the stored CaughtUpAtMs may get.</param>
    public bool IsCheckpointDue(long nowMs, long intervalMs, long gapAcceptedAtMs)
    {
        var storedMs = Committed.Checkpoint.CaughtUpAtMs;
        var unstoredMs = CaughtUpAtMs - storedMs;
        var endsExemption = storedMs <= gapAcceptedAtMs && CaughtUpAtMs > gapAcceptedAtMs;

        // When the answers end, the last time is stored once, so that a failover reports it even after a restart.
        var hasStalled = unstoredMs > AnswerAgeMsMax && nowMs - CaughtUpAtMs > 2 * AnswerAgeMsMax;
        return unstoredMs >= intervalMs || endsExemption || hasStalled || Mark != Committed.Checkpoint.Mark;
    }

    /// <summary>How long the oldest record that may be missing has waited; -1 if nothing is known.</summary>
    public long LagMs(long nowMs)
    {
        if (Committed.End >= SourceEnd && nowMs - _answeredAtMs <= AnswerAgeMsMax)
        {
            return 0;
        }

        // The missing records follow the last copied one, but producers may set any timestamp.
        var sinceMs = Math.Max(CaughtUpAtMs, Math.Min(LastTimestampMs, _timeline.BehindSinceMs ?? 0));
        sinceMs = sinceMs > 0 ? sinceMs : _beganAtMs;
        return sinceMs > 0 ? Math.Max(0, nowMs - sinceMs) : -1;
    }
}

/// <summary>The cluster's earliest time before a request, and its latest time after the answer.</summary>
internal readonly record struct FetchTimes(long AskedAtMs, long AnsweredAtMs);
