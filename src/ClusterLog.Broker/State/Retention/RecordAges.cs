using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// The age of a partition's records, for <c>retention.time</c> and <c>depth.age</c>. Producers' timestamps can be anything, so once the
/// partition has an age limit or a backdated batch, its leader logs <see cref="AppendTimes"/>. Records stored before that age by their
/// timestamps, but from the first mark at the latest. Owned by the group's shard.
/// </summary>
internal sealed class RecordAges(IRetentionHost partition) : IPartitionFeature
{
    private const long Never = long.MaxValue;

    /// <summary>A time in the far future. Its mark is ignored, so the records age from the next one.</summary>
    private const long UnknownTime = 1L << 47;
    private const int MarksPerLimit = 20;
    private const long StepMillisecondsMin = 1_000;
    private const long StepMillisecondsMax = 10_000;

    private long _shortestLimit = Never;
    private long _markAt = Never;
    private bool _hasBackdated;
    private UnattendedProposal? _proposal;

    // Of this leader's term: the first offset it appended, and the time of its latest append.
    private (long First, long LastAt) _appended = (Never, Never);

    /// <summary>Replicated; null before the first mark.</summary>
    public AppendTimes? Times { get; set; }

    /// <summary>The resolution of ages, in milliseconds.</summary>
    public long StepMilliseconds => Math.Clamp(_shortestLimit / MarksPerLimit, StepMillisecondsMin, StepMillisecondsMax);

    /// <summary>Whether new records get append times.</summary>
    public bool IsTracking => IsNeeded && Replica.Services.FeatureLevel() >= FeatureLevel.Safeguards;

    // Tracking continues when the limit is removed: after a gap, old records would look new.
    // A mirror gets its marks with the copied records.
    private bool IsNeeded =>
        (_shortestLimit != Never || _hasBackdated || Times is not null) && !partition.Address.Config.IsMirror;

    private long TrackedFrom => Times?.TrackedFrom ?? _appended.First;

    private Replica Replica => partition.Replica;

    private ClusterClock Clock => Replica.Services.Clock;

    // A clock that was never compared may be behind, and would make records look old.
    private bool CanStamp => Clock.Trust >= ClockTrust.Bounded;

    /// <summary>The settings of the topic or of its subscriptions may have changed.</summary>
    public void Configure()
    {
        var config = partition.Address.Config;
        _shortestLimit = partition.Address.ServedSubscriptions
            .SelectMany(static subscription => new[] { subscription.Settings.Depth.AgeMs, subscription.Settings.Policy.TtlMs ?? 0 })
            .Concat([config.Depth.AgeMs, config.HasRetention ? Excess.LimitOf(config.RetentionMs) : 0])
            .Append(Excess.LimitOf(config.LocalRetentionMs))
            .Append(AckedRetention.Of(partition.Address))
            .Concat(config.Cleanup.Has(CleanupPolicy.Compact)
                ? [config.CompactionLagMinMs, config.CompactionLagMaxMs]
                : Array.Empty<long>())
            .Min(static limit => limit > 0 ? limit : Never);
        MarkSoon();
    }

    public void OnLeaderChanged(bool leads)
    {
        (_appended, _proposal) = ((Never, Never), null);
        MarkSoon();
    }

    /// <summary>The leader is appending a batch.</summary>
    public void OnAppending(long baseOffset, long timestamp)
    {
        var now = Clock.LatestMs;
        _hasBackdated |= timestamp < now - StepMillisecondsMax;
        if (!IsTracking)
        {
            _appended = (Never, Never);
            return;
        }

        var isFirst = TrackedFrom == Never;
        _appended = (Math.Min(_appended.First, baseOffset), CanStamp ? now : Never);
        if (isFirst)
        {
            // Until the first mark is committed, another leader would trust this batch's timestamp.
            _markAt = Replica.NowMilliseconds;
            Replica.CallSoon();
        }
        else if (_markAt == Never)
        {
            _markAt = Replica.NowMilliseconds + StepMilliseconds;
            Replica.CallAt(_markAt);
        }
    }

    public void OnDue(long nowMilliseconds)
    {
        var (canStamp, now, last) = (CanStamp, Clock.LatestMs, Replica.Log.NextOffset - 1);
        if (!IsNeeded || !Replica.Leads || last < partition.StartOffset || Times?.TimeAt(last, now) is not null)
        {
            _markAt = Never;
            return;
        }

        if (_markAt == Never || nowMilliseconds >= _markAt)
        {
            // Check again after a step: the proposal may fail, or the feature level rise.
            _markAt = nowMilliseconds + StepMilliseconds;
            var mayMark = IsTracking && (canStamp || Times is null);
            if (mayMark && partition.IsServing && _proposal is not { IsAnswered: false })
            {
                var at = canStamp ? Math.Max(0, Math.Min(_appended.LastAt, now)) : UnknownTime;
                var mark = new AppendTimeCommand(TrackedFrom, at);
                _proposal = new UnattendedProposal { DeadlineMilliseconds = nowMilliseconds + PartitionRetention.TrimTimeoutMilliseconds };
                Replica.Propose(_proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, mark.Encode());
            }
        }

        Replica.CallAt(_markAt);
    }

    public void Apply(AppendTimeCommand mark)
    {
        Times ??= new AppendTimes(Math.Min(mark.TrackedFrom, partition.HighWatermark));
        Times.Add(partition.HighWatermark, mark.At);
    }

    /// <summary>The time from which a committed record ages, in Unix milliseconds; null while it is unknown.</summary>
    public long? TimeAt(long offset)
    {
        var now = partition.UnixNow;
        var appended = Times?.TimeAt(offset, now);
        return offset < TrackedFrom && partition.Estimator.TimeAt(offset) is { } timestamp
            ? Math.Max(0, Math.Min(timestamp, appended ?? now))
            : appended;
    }

    /// <summary>The first offset from <paramref name="offset"/> on that is not older than <paramref name="cutoff"/>.</summary>
    public long SkipOlder(long offset, long cutoff)
    {
        var end = SkipAppendedBefore(offset, cutoff);
        return end < TrackedFrom ? Math.Min(TrackedFrom, partition.Estimator.PassOlder(end, cutoff)) : end;
    }

    /// <summary>Like <see cref="SkipOlder"/>, but never trusts a timestamp.</summary>
    public long SkipAppendedBefore(long offset, long cutoff) => Times?.SkipOlder(offset, cutoff, partition.UnixNow) ?? offset;

    private void MarkSoon()
    {
        _markAt = Never;
        if (IsNeeded)
        {
            Replica.CallAt(Replica.NowMilliseconds);
        }
    }

    void IPartitionFeature.OnMetadataChanged() => Configure();
}
