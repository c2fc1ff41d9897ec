namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>Adjacent pending records that differ only in their offsets. Immutable: a change replaces it.</summary>
/// <param name="End">One past the last offset.</param>
/// <param name="At">When they were last delivered or claimed, in Unix milliseconds.</param>
internal sealed record PendingRun(long First, long End, PendingHolder Holder, long At, int Deliveries)
{
    /// <summary>Overlapping runs compare as equal, so that an offset finds the run that contains it.</summary>
    public static readonly Comparer<PendingRun> ByOffset =
        Comparer<PendingRun>.Create(static (a, b) => a.End <= b.First ? -1 : b.End <= a.First ? 1 : 0);

    public long Count => End - First;

    /// <summary>A key for searches.</summary>
    public static PendingRun Probe(long offset) => new(offset, offset + 1, null!, 0, 0);

    /// <summary>The runs of a set that overlap a range, cut to it.</summary>
    public static IEnumerable<PendingRun> Within(SortedSet<PendingRun> runs, long first, long end) =>
        first >= end || runs.Count == 0
            ? []
            : runs.GetViewBetween(Probe(first), Probe(end - 1)).Select(run => run.Cut(first, end));

    /// <summary>The part of it that lies in a range.</summary>
    public PendingRun Cut(long first, long end) =>
        first <= First && End <= end ? this : this with { First = Math.Max(first, First), End = Math.Min(end, End) };

    public bool IsLike(PendingRun other) => (Holder, At, Deliveries) == (other.Holder, other.At, other.Deliveries);
}
