using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Finds where a partition must start to meet its topic's <c>depth.records</c> and <c>depth.bytes</c> with <c>overflow=drop-oldest</c>.
/// Unlike <c>retention.bytes</c> it counts what is in no segment yet, so that small limits hold too. Owned by the group's shard.
/// </summary>
internal sealed class DepthTrimmer(IRetentionHost partition)
{
    private (long End, long Start) _weighed;

    private DepthLimits Limits => partition.Address.Config.Depth;

    /// <summary>Records below this offset exceed a limit.</summary>
    public long StartBySize()
    {
        var end = partition.StableOffset;
        if (Limits.Bytes != DepthLimits.Unlimited && _weighed.End != end)
        {
            // Only for new records: a trim takes bytes of the log too, and must not bring about the next one.
            _weighed = (end, StartByBytes(end));
        }

        var (records, start) = (partition.Records, partition.StartOffset);
        var excess = Limits.Records == DepthLimits.Unlimited ? 0 : records.Count(start, end) - Limits.Records;
        return Math.Max(_weighed.Start, excess > 0 ? partition.Freed.Pass(records.Skip(start, end, excess)) : 0);
    }

    /// <summary>The first offset from which on what is committed may fit. The last batch stays, however large it is.</summary>
    private long StartByBytes(long end)
    {
        var start = partition.Estimator.PassExcess(partition.Freed.KeptBackwards(partition.StartOffset, end), Limits.Bytes);
        return start == 0 ? 0 : Math.Min(partition.Estimator.BatchAt(start - 1).End, partition.Estimator.BatchAt(end - 1).First);
    }
}
