namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>Records of the log that a <see cref="Backlog"/> has to know next; as many of them as are read at a time will do.</summary>
/// <param name="Need">For what.</param>
/// <param name="First">The first one's offset.</param>
/// <param name="End">One past the last one's.</param>
internal readonly record struct BacklogGap(BacklogNeed Need, long First, long End)
{
    /// <summary>How many records are taken in at a time at most: each may be a range of its own.</summary>
    public const int RecordsMax = SortChange.RangesMax;

    /// <summary>Whether the queue has yet to pass these records.</summary>
    public bool IsNew => Need == BacklogNeed.News;
}
