using ClusterLog.Broker.Metadata;
using ClusterLog.Broker.Partitions;
using ClusterLog.Broker.Shards;

namespace ClusterLog.Broker.Retention;

/// <summary>
/// Gives up the oldest records of one partition by size and age. The leader finds the new start from what its segments
/// hold, by its own clock, and proposes it; every replica cuts its log when it applies that. The leader looks when enough
/// has been written since the last time, and when the oldest records become too old: never without a reason, so that a
/// partition that nobody writes to costs nothing until then. Where records go once they are done, it looks a little after that.
/// Owned by the group's shard.
/// </summary>
internal sealed class PartitionRetention(Partition partition)
{
    /// <summary>How long a trim waits for its commit before another may be proposed.</summary>
    public const long TrimTimeoutMilliseconds = 10_000;

    /// <summary>What a segment write takes, beside the wait for it, at most as a rule.</summary>
    private const long SegmentWriteMilliseconds = 2_000;

    /// <summary>
    /// For how long records are kept that all subscriptions are done with: by then this broker has heard of a new one that is to have
    /// them, unless it is cut off from the metadata.
    /// </summary>
    private const long AckedGraceMilliseconds = 5_000;

    private readonly DoneSweeper _sweeper = new(partition);
    private RetentionPace _pace = RetentionPace.None;
    private UnattendedProposal? _trim;
    private DepthTrimmer? _depth;
    private long _bytesUnseen;
    private (long Offset, long At) _done;

    private TopicConfig Config => partition.Address.Config;

    private bool IsOn => Config.HasRetention;

    /// <summary>How often the replica captures its state.</summary>
    public RetentionPace Pace => _pace;

    /// <summary>The partition has its replica, or other settings.</summary>
    public void Configure()
    {
        _pace = RetentionPace.Of(Config, partition.Replica.Services.Storage.Options);
        partition.Replica.Log.Pace = _pace.Log;
        _depth = Config.Depth.Sheds ? new DepthTrimmer(partition) : null;
    }

    /// <summary>A batch was applied.</summary>
    public void Count(int bytes) => _bytesUnseen += bytes;

    /// <summary>A run of entries was applied.</summary>
    public void OnApplied()
    {
        if (!IsOn || !partition.Replica.Leads)
        {
            return;
        }

        if (_bytesUnseen >= _pace.StepBytes)
        {
            _bytesUnseen = 0;
            partition.Replica.CallSoon();
        }
        else if (_bytesUnseen == 0)
        {
            LookOnceAcked();
        }
        else if (partition.Replica.DueAt == long.MaxValue || _depth is not null || Config.DeletesAcked)
        {
            // The segments have it by then. A look that is due for an age may be far off.
            LookOnceWritten();
        }

        if (Config.RetentionMs != TopicConfig.Unlimited && _bytesUnseen >= partition.Replica.Services.Storage.Options.SegmentFlushBytes)
        {
            // So much may go to the segments without waiting for its time, and be too old before that.
            partition.Replica.CallAt(partition.Replica.NowMilliseconds + _pace.StepMilliseconds);
        }

        _depth?.OnApplied();
    }

    /// <summary>Another replica leads, or this one.</summary>
    public void OnLeaderChanged(bool leads)
    {
        _trim = null;
        _done = default;
        _sweeper.Reset();
        _depth?.Reset();
        if (leads)
        {
            LookSoon();
        }
    }

    /// <summary>What is to be kept may be less than before.</summary>
    public void LookSoon()
    {
        if (IsOn)
        {
            partition.Replica.CallAt(partition.Replica.NowMilliseconds);
        }
    }

    /// <summary>It is time to look.</summary>
    public void OnDue(long nowMilliseconds)
    {
        var replica = partition.Replica;
        if (!IsOn || !replica.Leads)
        {
            return;
        }

        if (!replica.IsReadyToServe)
        {
            replica.CallAt(nowMilliseconds + 1);
            return;
        }

        _bytesUnseen = 0;
        var unixNow = partition.UnixNow;
        var start = Math.Min(Math.Max(Math.Max(StartBySize(), StartByAge(unixNow)), StartByAcks(nowMilliseconds)), partition.HighWatermark);
        if (start > partition.StartOffset)
        {
            Propose(start, nowMilliseconds);
        }

        CallWhenNextIsDue(Math.Max(start, partition.StartOffset), nowMilliseconds, unixNow);
        LookOnceAcked();
        _depth?.OnDue(nowMilliseconds);
    }

    private long StartBySize()
    {
        var bytes = Config.RetentionBytes;
        var log = partition.Replica.Log;
        return bytes == TopicConfig.Unlimited || log.OffsetOfLastBytes(bytes) <= partition.StartOffset
            ? 0
            : log.OffsetOfLastBytes(Math.Max(0, bytes - _pace.StepBytes));
    }

    private long StartByAge(long unixNow) => Config.RetentionMs == TopicConfig.Unlimited
        ? 0
        : partition.Replica.Log.OffsetOfOlderThan(unixNow - Math.Min(Config.RetentionMs, unixNow));

    /// <summary>
    /// Up to where all subscriptions were done when this was last looked at, some time ago, and are now; 0 while records are about to come
    /// again. What is done behind that is looked at with it.
    /// </summary>
    private long StartByAcks(long nowMilliseconds)
    {
        if (!Config.DeletesAcked || nowMilliseconds - _done.At < AckedGraceMilliseconds || partition.Queues.IsGoingBack)
        {
            return 0;
        }

        var (before, now) = (_done.Offset, partition.Queues.DoneTo);
        _done = (now, nowMilliseconds);
        _sweeper.Look(nowMilliseconds);
        return Math.Min(before, now);
    }

    private void LookOnceAcked()
    {
        // The queues are asked last: there may be many.
        var at = partition.Replica.NowMilliseconds + AckedGraceMilliseconds;
        if (Config.DeletesAcked && at < partition.Replica.DueAt && (_sweeper.HasToLook || partition.Queues.DoneTo > partition.StartOffset))
        {
            partition.Replica.CallAt(at);
        }
    }

    private void Propose(long start, long nowMilliseconds)
    {
        if (_trim is { IsAnswered: false })
        {
            return;
        }

        partition.Replica.Services.Logger.RetentionTrims(partition.Address.ToString(), partition.StartOffset, start);
        _trim = new UnattendedProposal { DeadlineMilliseconds = nowMilliseconds + TrimTimeoutMilliseconds };
        partition.ProposeStart(_trim, start);
    }

    /// <summary>Only age needs a clock: size is looked at when something is written.</summary>
    private void CallWhenNextIsDue(long start, long nowMilliseconds, long unixNow)
    {
        if (Config.RetentionMs == TopicConfig.Unlimited)
        {
            return;
        }

        if (partition.Replica.Log.TimeOfNextOffset(start) is { } oldest)
        {
            // Records without a time of their own, or none at all before a point, are old at once.
            var left = Math.Max(oldest, 0) - unixNow + Math.Min(Config.RetentionMs, unixNow) + 1;
            partition.Replica.CallAt(nowMilliseconds + Math.Max(left, _pace.StepMilliseconds));
        }
        else if (partition.HighWatermark > start)
        {
            LookOnceWritten();
        }
    }

    private void LookOnceWritten()
    {
        var replica = partition.Replica;
        var wait = (long)replica.Services.Storage.Options.SegmentFlushInterval.TotalMilliseconds + SegmentWriteMilliseconds;
        replica.CallAt(replica.NowMilliseconds + wait);
    }
}
