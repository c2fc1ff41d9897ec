namespace ClusterLog.Replication.Peers.Flow;

/// <summary>
/// Limits the bytes in flight to one peer to what the link carries in a round trip and a short queueing delay. What
/// TCP has accepted cannot be overtaken, and its buffers and the network's can hold seconds. As in LEDBAT (RFC 6817),
/// the window follows the one-way delay. Times are in microseconds. Not thread safe.
/// </summary>
internal sealed class LinkWindow
{
    private const long BytesMin = 8 << 10;

    /// <summary>Less than this cannot fill the queue of a link with 1 MB/s.</summary>
    private const long HarmlessBytes = 16 << 10;
    private const long InitialBytes = 64 << 10;
    private const long QueueDelayMin = 20_000;
    private const long RateInterval = 500_000;
    private const long DrainInterval = 10_000_000;
    private const int MarksPerWindow = 8;

    /// <summary>Fewer in a row may be pauses of the peer.</summary>
    private const int UnexplainedDelaysMax = 4;

    /// <summary>A queue of this many target delays comes from a window that was far too large, not jitter.</summary>
    private const int OvershootDelays = 6;

    private long _bytes = InitialBytes;
    private long _sent;
    private long _marked;
    private long _delivered;
    private long _overtakenBytes;

    // Until then the window doubles in each round trip, as in TCP's slow start.
    private bool _hasQueued;

    // The lowest delays seen. The one-way delay includes the unknown difference of the two clocks.
    private long _baseRoundTrip = long.MaxValue;
    private long _baseOneWay = long.MaxValue;
    private int _unexplainedDelays;
    private (long At, long Delivered)? _rateFrom;

    // The link has just carried the initial window quickly, so until then a long delay probably comes from a busy CPU.
    // A smaller window would only add to its work, with split frames and many marks.
    private long _fastUntil;

    // When the last overshoot was noticed. Marks from before then do not grow the window: if echoes were waiting behind
    // the peer's own data, such a mark counts bytes as in flight that had arrived, and makes the link look fast.
    private long _overshotAt;

    // From this time on, further bytes have probably arrived, and only their echo has not.
    private long _echoDueAt;

    // Sending pauses now and then, because the lowest delays can only be measured with an empty queue.
    private long _drainedAt;
    private long? _drainingTo;
    private bool _needsMark;

    /// <summary>False until the peer has echoed a mark. Release 0.4.0 and older never do, and have no window.</summary>
    public bool IsMeasured => _baseRoundTrip != long.MaxValue;

    /// <summary>The round trip of the empty link; zero until it is measured.</summary>
    public long RoundTrip => IsMeasured ? _baseRoundTrip : 0;

    /// <summary>What was delivered recently.</summary>
    public long BytesPerSecond { get; private set; }

    public bool IsMarkDue => _needsMark || _sent - _marked >= (IsMeasured ? _bytes / MarksPerWindow : InitialBytes);

    /// <summary>What the link carries in the target delay. A larger frame would hold up the others too long.</summary>
    public long BurstBytes => IsMeasured ? _bytes * TargetDelay / (_baseRoundTrip + TargetDelay) : long.MaxValue;

    /// <summary>Enough queue to keep the link busy between two echoes.</summary>
    private long TargetDelay => QueueDelayMin + (_baseRoundTrip / 4);

    public bool HasRoom(long now) => !IsMeasured || (_drainingTo is null && InFlight(now) < _bytes);

    /// <summary>Lets a small frame pass a full window. Such frames get a quarter of the link at most.</summary>
    public bool TryOvertake(long bytes)
    {
        var isAllowed = _overtakenBytes < _bytes / MarksPerWindow / 4;
        _overtakenBytes += isAllowed ? bytes : 0;
        return isAllowed;
    }

    public void OnSent(long bytes) => _sent += bytes;

    /// <summary>Makes the mark that follows all that was sent.</summary>
    public LinkMark Mark(long now)
    {
        (_marked, _needsMark) = (_sent, false);
        return new(_sent, InFlight(now), now);
    }

    public void OnEcho(PeerEcho echo, long now)
    {
        var mark = echo.Mark;
        if (mark.Position < _delivered || mark.Position > _sent || mark.SentAt < 0 || mark.SentAt > now
            || mark.InFlight < 0 || mark.InFlight > mark.Position)
        {
            // Not a mark of this connection.
            return;
        }

        _delivered = mark.Position;
        _overtakenBytes = 0;
        MeasureRate(echo.ReceivedAt);
        var roundTrip = Math.Max(1, now - mark.SentAt);
        var oneWay = echo.ReceivedAt - mark.SentAt;
        var delay = MeasureQueueDelay(roundTrip, oneWay);
        _echoDueAt = mark.SentAt + delay + _baseRoundTrip;

        // The recent rate keeps a pause of the peer, such as a GC, from looking like a slow link.
        var bytesPerMicrosecond = Math.Max((double)mark.InFlight / (_baseRoundTrip + delay), BytesPerSecond / 2e6);
        var wanted = (long)(bytesPerMicrosecond * (_baseRoundTrip + TargetDelay));
        if (delay <= TargetDelay)
        {
            _unexplainedDelays = 0;
            _hasQueued |= delay > TargetDelay / 2;
            if (mark.InFlight >= InitialBytes / 2 && roundTrip <= QueueDelayMin / 2)
            {
                _fastUntil = now + DrainInterval;
            }

            if (mark.SentAt >= _overshotAt)
            {
                // At most doubling per round trip, because a shaper lets a burst pass faster than its rate.
                _bytes = Math.Max(_bytes, _hasQueued ? Math.Min(wanted, 2 * mark.InFlight) : 2 * mark.InFlight);
            }
        }
        else if (mark.InFlight >= HarmlessBytes)
        {
            _hasQueued = true;
            _bytes = Math.Min(_bytes, Math.Max(wanted, now < _fastUntil ? InitialBytes : BytesMin));
            if (delay > OvershootDelays * TargetDelay)
            {
                _overshotAt = now;
            }
        }
        else if (++_unexplainedDelays >= UnexplainedDelaysMax)
        {
            // So little cannot have caused the delay: the route has become longer, or others fill it.
            (_baseRoundTrip, _baseOneWay) = (Math.Min(roundTrip, _baseRoundTrip + (2 * delay)), oneWay);
        }

        Drain(now, delay);
    }

    /// <summary>
    /// Echoes wait behind the peer's own data. If the window counted what they are late for, a link that is full in
    /// both directions would alternate between bursts and pauses.
    /// </summary>
    private long InFlight(long now)
    {
        var unconfirmed = _sent - _delivered;
        if (!IsMeasured || unconfirmed <= HarmlessBytes)
        {
            return unconfirmed;
        }

        var lateness = Math.Clamp(now - _echoDueAt, 0, 2 * TargetDelay);
        var arrived = Math.Min(BytesPerSecond * lateness / 1_000_000, 2 * BurstBytes);
        return Math.Max(HarmlessBytes, unconfirmed - arrived);
    }

    private void Drain(long now, long delay)
    {
        if (_drainingTo is { } end)
        {
            if (end - _delivered <= (_bytes - BurstBytes) * 3 / 4)
            {
                (_drainingTo, _drainedAt, _needsMark) = (null, now, true);
            }
        }
        else if (now - _drainedAt >= DrainInterval && delay > TargetDelay / 2)
        {
            (_drainingTo, _needsMark) = (_sent, true);
        }
    }

    private long MeasureQueueDelay(long roundTrip, long oneWay)
    {
        _baseRoundTrip = Math.Min(_baseRoundTrip, roundTrip);
        _baseOneWay = Math.Min(_baseOneWay, oneWay);

        // The clocks drift apart. One direction cannot have queued longer than both together.
        _baseOneWay = Math.Max(_baseOneWay, oneWay - (roundTrip - _baseRoundTrip));
        return oneWay - _baseOneWay;
    }

    /// <param name="now">By the peer's clock, because echoes can arrive in bursts.</param>
    private void MeasureRate(long now)
    {
        var (since, delivered) = _rateFrom ??= (now, _delivered);
        if (now - since >= RateInterval)
        {
            BytesPerSecond = (long)((_delivered - delivered) * 1e6 / (now - since));
            _rateFrom = (now, _delivered);
        }
    }
}
