using ClusterLog.Broker.Metadata;
using ClusterLog.Broker.Partitions;
using ClusterLog.Broker.Shards;

namespace ClusterLog.Broker.Retention;

/// <summary>
/// Keeps a partition within its topic's limits of depth where these drop the oldest records. The leader moves the start by the same
/// command as <see cref="PartitionRetention"/>; but after each commit, and with regard to what is in no segment yet, so that small
/// limits hold too. Owned by the group's shard.
/// </summary>
internal sealed class DepthTrimmer(Partition partition)
{
    /// <summary>Between two looks that no record has brought about.</summary>
    private const long LookAgainMilliseconds = 1_000;

    private UnattendedProposal? _trim;
    private (long End, long Start) _weighed;

    private DepthLimits Limits => partition.Address.Config.Depth;

    private Replica Replica => partition.Replica;

    private bool MayPropose => partition.IsServing && _trim is not { IsAnswered: false };

    /// <summary>What was produced before this is too old, in Unix milliseconds.</summary>
    private long KeptFrom => Math.Max(0, partition.UnixNow - Limits.AgeMs);

    /// <summary>Another replica leads, or this one.</summary>
    public void Reset() => (_trim, _weighed) = (null, default);

    /// <summary>A run of entries was applied, and this replica leads.</summary>
    public void OnApplied()
    {
        if (!MayPropose)
        {
            Replica.CallAt(Replica.NowMilliseconds + LookAgainMilliseconds);
        }
        else if (StartBySize() > partition.StartOffset)
        {
            Replica.CallSoon();
        }
        else
        {
            CallWhenOldestIsDue();
        }
    }

    /// <summary>It is time to look, and this replica leads.</summary>
    public void OnDue(long nowMilliseconds)
    {
        if (MayPropose)
        {
            var start = Math.Max(StartBySize(), StartByAge());
            if (start <= partition.StartOffset)
            {
                CallWhenOldestIsDue();
                return;
            }

            _trim = new UnattendedProposal { DeadlineMilliseconds = nowMilliseconds + PartitionRetention.TrimTimeoutMilliseconds };
            partition.ProposeStart(_trim, start);
        }

        // A trim may fail, and nothing more be written.
        Replica.CallAt(nowMilliseconds + LookAgainMilliseconds);
    }

    private long StartBySize()
    {
        var end = partition.HighWatermark;
        if (Limits.Bytes != DepthLimits.Unlimited && _weighed.End != end)
        {
            // Only for new records: a trim takes bytes of the log too, and must not bring about the next one.
            _weighed = (end, StartByBytes(end));
        }

        var excess = Limits.Records == DepthLimits.Unlimited ? 0 : partition.Freed.CountKept(partition.StartOffset, end) - Limits.Records;
        return Math.Max(_weighed.Start, excess > 0 ? partition.Freed.Pass(partition.StartOffset, excess) : 0);
    }

    /// <summary>The first offset from which on what is committed may fit. The last batch stays, however large it is.</summary>
    private long StartByBytes(long end)
    {
        var start = partition.PassExcess(partition.Freed.KeptBackwards(partition.StartOffset, end), Limits.Bytes);
        return start == 0 ? 0 : Math.Min(partition.BatchAt(start - 1).End, partition.BatchAt(end - 1).First);
    }

    private long StartByAge() => Limits.AgeMs == DepthLimits.Unlimited ? 0 : partition.PassOlder(partition.StartOffset, KeptFrom);

    private void CallWhenOldestIsDue()
    {
        if (Limits.AgeMs != DepthLimits.Unlimited && partition.StartOffset < partition.HighWatermark)
        {
            // A record may have any time at all.
            var left = Math.Max(0, partition.TimeAt(partition.StartOffset) ?? 0) - KeptFrom;
            Replica.CallAt(Replica.NowMilliseconds + Math.Clamp(left, LookAgainMilliseconds, int.MaxValue) + 1);
        }
    }
}
