using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Gives up the oldest records of one partition by size and age. The leader finds the new start from its segments and
/// <see cref="RecordAges"/>, and proposes it; every replica cuts its log when it applies that. The leader looks when enough
/// has been written since the last time, and when the oldest records become too old: never without a reason, so that a
/// partition that nobody writes to costs nothing until then. Where records go once they are done, it looks a little after that.
/// Owned by the group's shard.
/// </summary>
internal sealed class PartitionRetention(IRetentionHost partition) : IPartitionFeature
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
    private ExcessDeleter _deleter = new(partition);
    private DepthTrimmer? _depth;
    private long _bytesUnseen;
    private (long Offset, long At) _done;
    private bool _areAncestorsTrimmed;

    private TopicConfig Config => partition.Address.Config;

    // Records that were spared still have to go after the limit is removed.
    private bool IsOn =>
        (Config.HasRetention || partition.ExpiredTo > 0) && !Config.IsRestoring && !Config.IsReadOnly && !IsHeld;

    /// <summary>Whether deleting the oldest records could bring back those that they replace in an ancestor.</summary>
    public bool IsHeld => !_areAncestorsTrimmed && partition.Address.ReplacesAncestors;

    /// <summary>How often the replica captures its state.</summary>
    public RetentionPace Pace => _pace;

    /// <summary>The partition has its replica, or other settings.</summary>
    public void Configure()
    {
        _pace = RetentionPace.Of(Config, partition.Replica.Services.Storage.Options);
        partition.Replica.Log.Pace = _pace.Log;
        _depth = Config.Depth.Sheds ? new DepthTrimmer(partition) : null;
    }

    /// <summary>The ancestors have nothing left below their splits. False if that was known.</summary>
    public bool Release()
    {
        if (!IsHeld)
        {
            return false;
        }

        _areAncestorsTrimmed = true;
        LookSoon();
        return true;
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

        if (_depth is null)
        {
            return;
        }

        if (!_deleter.CanDeleteNow)
        {
            LookSoon();
        }
        else if (_depth.StartBySize() > partition.FirstOffset)
        {
            partition.Replica.CallSoon();
        }
        else
        {
            CallWhenNextIsDue(partition.FirstOffset, AgeCutoff());
        }
    }

    /// <summary>Another replica leads, or this one.</summary>
    public void OnLeaderChanged(bool leads)
    {
        _deleter = new ExcessDeleter(partition);
        _done = default;
        _sweeper.Reset();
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
        var (first, cutoff) = (Math.Max(partition.StartOffset, partition.ExpiredTo), AgeCutoff());
        var excess = new Excess(
            Math.Min(Math.Max(StartBySize(first), _depth?.StartBySize() ?? 0), partition.HighWatermark),
            cutoff != Excess.NoCutoff ? partition.Ages.SkipOlder(first, cutoff) : first,
            cutoff);
        var doneTo = Math.Min(StartByAcks(nowMilliseconds), partition.HighWatermark);
        _deleter.Delete(doneTo, excess);
        CallWhenNextIsDue(Math.Max(doneTo, excess.End), cutoff);
        LookOnceAcked();
        if (Config.RetentionBytes != TopicConfig.Unlimited && replica.Log.NeedsMaintenance)
        {
            // Size counts only what is in segments, and a shard with many partitions flushes them in turns.
            LookOnceWritten();
        }
    }

    private long StartBySize(long first)
    {
        var bytes = Config.RetentionBytes;
        if (bytes == 0 && Config.HasRetention)
        {
            // Also what has not reached the segments yet.
            return partition.HighWatermark;
        }

        var start = bytes == TopicConfig.Unlimited || !Config.HasRetention ? 0 : OffsetOfLastBytes(bytes);
        if (start <= first)
        {
            return start;
        }

        // A step, or the rounding to an index point, can be as large as a small limit.
        var stepped = OffsetOfLastBytes(Math.Max(0, bytes - _pace.StepBytes));
        return Math.Min(stepped, StartThatKeeps(first, bytes - (bytes / 5)));
    }

    /// <summary>The latest start that surely leaves more than so many bytes.</summary>
    private long StartThatKeeps(long first, long bytes)
    {
        var excessEnd = partition.Estimator.PassExcess([(first, partition.HighWatermark)], bytes);
        return excessEnd == 0 ? 0 : partition.Estimator.BatchAt(excessEnd - 1).First;
    }

    private long OffsetOfLastBytes(long bytes)
    {
        var log = partition.Replica.Log;
        var local = log.OffsetOfLastBytes(bytes);
        return local <= log.FirstOffset && partition.RemoteAt(partition.StartOffset) is { } remote
            ? remote.OffsetOfLastBytes(bytes - log.BytesFrom(remote.NextOffset))
            : local;
    }

    private long AgeCutoff() => Math.Max(
        Excess.CutoffOf(Config.HasRetention ? Excess.LimitOf(Config.RetentionMs) : 0, partition.ConfirmedNow),
        Config.Depth.Sheds ? Excess.CutoffOf(Config.Depth.AgeMs, partition.ConfirmedNow) : Excess.NoCutoff);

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

        var keptFrom = AckedRetention.KeptFrom(partition);
        var (before, now) = (_done.Offset, Math.Min(AckedRetention.DoneTo(partition), keptFrom));
        _done = (now, nowMilliseconds);
        _sweeper.Look(nowMilliseconds, keptFrom);
        return Math.Min(before, now);
    }

    private void LookOnceAcked()
    {
        // The queues are asked last: there may be many.
        var at = partition.Replica.NowMilliseconds + AckedGraceMilliseconds;
        if (Config.DeletesAcked && at < partition.Replica.DueAt
            && (_sweeper.HasToLook || AckedRetention.DoneTo(partition) > partition.StartOffset))
        {
            partition.Replica.CallAt(at);
        }
    }

    /// <summary>Only age needs a clock: size is looked at when something is written.</summary>
    private void CallWhenNextIsDue(long start, long cutoff)
    {
        if (cutoff == Excess.NoCutoff || start >= partition.HighWatermark)
        {
            return;
        }

        var step = _depth is null ? _pace.StepMilliseconds : partition.Ages.StepMilliseconds;
        var wait = partition.Ages.TimeAt(start) is { } oldest ? Math.Max(oldest - cutoff + 1, step) : partition.Ages.StepMilliseconds;
        partition.Replica.CallAt(partition.Replica.NowMilliseconds + wait);
    }

    private void LookOnceWritten()
    {
        var replica = partition.Replica;
        var wait = (long)replica.Services.Storage.Options.SegmentFlushInterval.TotalMilliseconds + SegmentWriteMilliseconds;
        replica.CallAt(replica.NowMilliseconds + wait);
    }
}
