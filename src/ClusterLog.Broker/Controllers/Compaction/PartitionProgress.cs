using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Controllers.Compaction;

/// <summary>
/// How far a partition's log was compacted in this process, and when it is worth doing more. One owner; the time comes in.
/// </summary>
internal sealed class PartitionProgress
{
    /// <summary>A segment that has so much is ended before it is full, where that makes a run worth it.</summary>
    public const long EarlyBytes = 1 << 20;

    private const int ParentPauseFactor = 10;

    private TimeSpan? _dirtySince;
    private TimeSpan? _waitingSince;
    private long _waitingBehind;
    private bool _hasSealedOverdue;
    private bool _needsErasure;

    /// <param name="life">That of the log.</param>
    public PartitionProgress(object life)
    {
        Life = life;
    }

    /// <summary>Of which log all of this is said.</summary>
    public object Life { get; }

    /// <summary>What the latest run has come to.</summary>
    public CompactionOutcome Latest { get; private set; } = new(0, 0, 0, 0, new TombstoneMap(0));

    /// <summary>When the next run of a <see cref="ParentCompactor"/> may begin.</summary>
    public TimeSpan ParentRunAt { get; private set; }

    /// <summary>Such a run has ended. It reads all below the split, so a pause follows that is much longer.</summary>
    /// <param name="duration">Zero if the next run must follow at once.</param>
    public void NoteParentRun(long removed, TimeSpan duration, TimeSpan now, TopicConfig config)
    {
        _needsErasure |= removed > 0;
        var pauseMs = ParentPauseFactor * duration.TotalMilliseconds;
        if (config.CompactionLagMaxMs != TopicConfig.Unlimited)
        {
            pauseMs = Math.Min(pauseMs, (double)config.CompactionLagMaxMs / (2 * CompactionLags.ReserveDivisor));
        }

        ParentRunAt = now + TimeSpan.FromMilliseconds(pauseMs);
    }

    /// <summary>A run has ended.</summary>
    public void Note(CompactionOutcome outcome, CompactionStep step)
    {
        // The first run stands in for those before a restart.
        _needsErasure |= outcome.Superseded > 0 || Latest.To == 0;
        Latest = outcome;
        if (step == CompactionStep.Compact)
        {
            (_dirtySince, _hasSealedOverdue) = (null, false);
        }
    }

    /// <summary>Whether values were removed since the last call, of which the WAL may have copies.</summary>
    public bool TakeErasure()
    {
        (var needsErasure, _needsErasure) = (_needsErasure, false);
        return needsErasure;
    }

    /// <summary>
    /// What to do next. A run is due at once when as much is dirty as <see cref="CompactionOptions.DirtyPercentMin"/> says,
    /// and with less after a while that is longer the less it is: so everything comes to be compacted, and a run never reads
    /// much for little. On a full disk, and at the maximum lag, nothing waits.
    /// </summary>
    /// <param name="horizon">Tombstones below it may go.</param>
    /// <param name="now">By a monotonic clock.</param>
    /// <param name="config">Its dirty ratio and segment time replace those of the broker.</param>
    public CompactionStep Next(LogDirt dirt, long horizon, TimeSpan now, CompactionOptions options, TopicConfig config)
    {
        _dirtySince = dirt.Dirty + dirt.Growing == 0 ? null : _dirtySince ?? now;
        var waited = now - (_dirtySince ?? now);
        if (dirt is { IsOverdue: true, HasUnsealedRecords: true } && !_hasSealedOverdue)
        {
            // First, so that one run is enough.
            _hasSealedOverdue = true;
            return CompactionStep.EndSegment;
        }

        if (dirt.IsUrgent || (dirt.IsOverdue && (dirt.Dirty > 0 || dirt.HasUnsealedRecords)))
        {
            return dirt.Dirty > 0 ? CompactionStep.Compact : CompactionStep.EndSegment;
        }

        var percentMin = config.CompactionDirtyRatio < 0 ? options.DirtyPercentMin : 100 * config.CompactionDirtyRatio;
        if (IsDue(dirt.Dirty, dirt.Sealed, waited, percentMin, options))
        {
            return CompactionStep.Compact;
        }

        // The records may have come just after the previous round.
        var isOld = dirt.HasUnsealedRecords
            && config.SegmentMs != TopicConfig.Unlimited
            && (waited + options.Interval).TotalMilliseconds >= config.SegmentMs;
        var mayEnd = isOld || dirt.Growing >= EarlyBytes || waited >= options.SegmentAgeMax;
        if (mayEnd && IsDue(dirt.Dirty + dirt.Growing, dirt.Sealed + dirt.Growing, waited, percentMin, options))
        {
            return CompactionStep.EndSegment;
        }

        return Latest.Remaining.First < Math.Min(horizon, Latest.To)
            ? CompactionStep.DropTombstones
            : CompactionStep.None;
    }

    /// <summary>How long tombstones have been left here without the horizon moving; zero where none are.</summary>
    /// <param name="pending">The horizon that the group has agreed on, effective or not.</param>
    public TimeSpan WaitOfTombstones(long pending, TimeSpan now)
    {
        if (Latest.Remaining.IsEmpty)
        {
            _waitingSince = null;
            return TimeSpan.Zero;
        }

        if (_waitingSince is null || pending != _waitingBehind)
        {
            (_waitingSince, _waitingBehind) = (now, pending);
        }

        return now - _waitingSince.Value;
    }

    private static bool IsDue(long dirty, long all, TimeSpan waited, double percentMin, CompactionOptions options)
    {
        if (dirty == 0)
        {
            return false;
        }

        var percent = 100.0 * dirty / all;
        return percent >= percentMin || waited * percent >= options.SegmentAgeMax * percentMin;
    }
}
