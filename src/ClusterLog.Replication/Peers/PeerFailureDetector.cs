using DotNext.Diagnostics;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// Suspects a connected peer whose silence is improbable given its recent gaps (phi accrual). On a steady link that takes
/// 2.25 ping intervals. Reads only the given clock. Thread safe, with one thread reporting reads at a time.
/// </summary>
internal sealed class PeerFailureDetector : IDisposable
{
    // About 5.2 standard deviations.
    private const double PhiThreshold = 8;

    // In ping intervals.
    private const double AcceptablePause = 0.4;
    private const double DeviationMin = 0.16;
    private const double GapMax = 4;

    // In check intervals.
    private const double RecheckDelay = 0.2;
    private const double LatenessMax = 0.4;

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly DetectorTiming _timing;
    private readonly Action<TimeSpan> _onSuspected;
    private readonly PhiAccrualFailureDetector _phi;
    private readonly ITimer _recheck;

    // The sum of the reported gaps, which is the only time that DotNext sees.
    private Timestamp _sampledUntil = new(TimeSpan.FromSeconds(1));
    private int _dither;
    private long _heardAt;
    private long _longestGap;
    private long _checkedAt;
    private long _excusedAt;
    private long? _reportedHeardAt;
    private volatile bool _isReaderBusy;
    private bool _isOverdue;
    private bool _isDisposed;

    /// <param name="onSuspected">Called once per silence, with its length. Must not block or throw.</param>
    public PeerFailureDetector(TimeProvider time, DetectorTiming timing, Action<TimeSpan> onSuspected)
    {
        (_time, _timing, _onSuspected) = (time, timing, onSuspected);
        _heardAt = _checkedAt = _excusedAt = time.GetTimestamp();
        _phi = new PhiAccrualFailureDetector(timing.PingInterval)
        {
            // DotNext ignores a heartbeat that exceeds its threshold, and all after it. GapMax keeps phi finite.
            Threshold = double.MaxValue,
            AcceptableHeartbeatPause = timing.PingInterval * AcceptablePause,
            MinStdDeviation = timing.PingInterval * DeviationMin,
        };
        _phi.ReportHeartbeat(_sampledUntil);
        _recheck = time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Asked before a suspicion: bytes that wait for a busy socket thread are no silence.</summary>
    public Func<bool> HasUnreadBytes { get; init; } = static () => false;

    /// <summary>The time since the peer's last byte.</summary>
    public TimeSpan Silence => _time.GetElapsedTime(Volatile.Read(ref _heardAt));

    /// <summary>Bytes have arrived. Until <see cref="OnWaiting"/> nobody reads, so silence is not the peer's fault.</summary>
    public void OnReceived()
    {
        var now = _time.GetTimestamp();
        _isReaderBusy = true;
        if (now - _heardAt > Volatile.Read(ref _longestGap))
        {
            Volatile.Write(ref _longestGap, now - _heardAt);
        }

        Volatile.Write(ref _heardAt, now);
    }

    /// <summary>The reader waits for more bytes.</summary>
    public void OnWaiting() => _isReaderBusy = false;

    /// <summary>Call once per check interval. While the peer is overdue, the detector schedules further checks itself.</summary>
    public void Check()
    {
        if (Evaluate() is { } silence)
        {
            _onSuspected(silence);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _recheck.Dispose();
        }
    }

    /// <summary>Returns the silence if it is a new suspicion.</summary>
    private TimeSpan? Evaluate()
    {
        lock (_gate)
        {
            var (now, heardAt, wasOverdue) = (_time.GetTimestamp(), Volatile.Read(ref _heardAt), _isOverdue);
            var isLate = _time.GetElapsedTime(_checkedAt, now) > _timing.CheckInterval * ((wasOverdue ? RecheckDelay : 1) + LatenessMax);
            if (isLate || _isReaderBusy || (wasOverdue && HasUnreadBytes()))
            {
                // This broker was paused or is not reading: the peer's bytes may be waiting in the socket.
                _excusedAt = now;
            }

            _checkedAt = now;
            SampleLongestGap();
            var silence = _time.GetElapsedTime(Math.Max(heardAt, _excusedAt), now);
            _isOverdue = !_isDisposed && heardAt != _reportedHeardAt && IsSuspicious(silence + _timing.CheckInterval);
            if (_isOverdue && wasOverdue && IsSuspicious(silence))
            {
                (_reportedHeardAt, _isOverdue) = (heardAt, false);
                return silence;
            }

            if (_isOverdue)
            {
                _recheck.Change(_timing.CheckInterval * RecheckDelay, Timeout.InfiniteTimeSpan);
            }

            return null;
        }
    }

    private bool IsSuspicious(TimeSpan silence) => silence >= _timing.SilenceMin && _phi.GetValue(_sampledUntil + silence) >= PhiThreshold;

    private void SampleLongestGap()
    {
        if (Interlocked.Exchange(ref _longestGap, 0) is > 0 and var gap)
        {
            // A busy link may go idle at any moment, so no gap counts as less than the ping interval.
            var intervals = Math.Clamp(_time.GetElapsedTime(0, gap) / _timing.PingInterval, 1, GapMax);

            // With equal samples, rounding can make DotNext's variance negative and phi NaN.
            _dither ^= 1;
            _sampledUntil += (_timing.PingInterval * intervals) + TimeSpan.FromMicroseconds(100 * _dither);
            _phi.ReportHeartbeat(_sampledUntil);
        }
    }
}
