namespace ClusterLog.Broker.State.Queues;

/// <summary>The records that a queue has yet to deliver or to see acknowledged. A copy, for any thread.</summary>
internal sealed class UnfinishedOffsets
{
    private readonly OffsetSet _aside;
    private readonly List<(long First, long End)> _outstanding;
    private readonly IEnumerable<(long First, long End)> _fresh;

    /// <param name="queue">Read on its shard.</param>
    /// <param name="end">One past the last record that may be delivered.</param>
    /// <param name="leasesEndedBy">Leaves out records that are leased beyond this time, in Unix milliseconds.</param>
    public UnfinishedOffsets(PartitionQueue queue, long end, long leasesEndedBy)
    {
        _aside = queue.Aside.Copy();
        _fresh = OffsetRanges.Except([(queue.Next, end)], queue.Freed.Ranges);
        _outstanding =
        [
            .. queue.Runs.InOrder
                .Where(run => run.State == RunState.Waiting
                    || (run.State == RunState.Leased && run.At <= leasesEndedBy))
                .Select(static run => (run.First, run.End)),
        ];
    }

    /// <summary>The part of some ascending ranges that is not among these records.</summary>
    public IEnumerable<(long First, long End)> DoneAmong(IEnumerable<(long First, long End)> ranges) =>
        OffsetRanges.Except(OffsetRanges.Except(OffsetRanges.Except(ranges, _aside.Ranges), _outstanding), _fresh);

    /// <summary>The part of some ascending ranges that is among these records.</summary>
    public IEnumerable<(long First, long End)> Among(IEnumerable<(long First, long End)> ranges) =>
        OffsetRanges.Except(ranges, DoneAmong([(0, long.MaxValue)]));
}
