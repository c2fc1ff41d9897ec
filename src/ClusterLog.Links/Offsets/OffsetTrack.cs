using ClusterLog.Broker.State.Groups;
using ClusterLog.Links.Sources;

namespace ClusterLog.Links.Offsets;

/// <summary>
/// The offsets that one group had in one partition of the source, and which of them is safe here: one whose work's
/// output the mirrors have. Invariant: no kept offset is above <see cref="Latest"/>. Not thread safe.
/// </summary>
internal sealed class OffsetTrack
{
    /// <summary>When this many wait, a new reading replaces the newest, so that the oldest still pass.</summary>
    public const int WaitingMax = 4;

    private readonly List<Reading> _waiting = [];
    private SourceOffset? _safe;
    private long _lowest;
    private bool _hasChosenSafe;

    /// <param name="readAtMs">The latest possible time at which the offset was read.</param>
    /// <param name="previousAtMs">The same for the reading before it; 0 if there was none.</param>
    public OffsetTrack(SourceOffset first, long readAtMs, long previousAtMs)
    {
        (Latest, _lowest) = (first, first.Offset);
        if (!first.IsUncommitted)
        {
            _waiting.Add(new(first, readAtMs, previousAtMs));
        }
    }

    public SourceOffset Latest { get; private set; }

    /// <summary>What the coordinator has confirmed; null if it must be sent.</summary>
    public (CopiedOffset Offset, bool IsPaused)? Written { get; set; }

    /// <summary>The last reading that the safe offset reflects; null if that is the latest one.</summary>
    public long? SafeUntilMs => _waiting.Count > 0 ? _waiting[0].PreviousAtMs : null;

    /// <summary>Whether its waiting readings were discarded, and the source has not been read since.</summary>
    public bool IsOutdated { get; private set; }

    /// <summary>The groups that have progress at the source, none of which has been chosen here yet.</summary>
    public static IEnumerable<(string Topic, string Group)> FindWaiting(IEnumerable<OffsetTrack> tracks) => tracks
        .Where(static track => !track._hasChosenSafe && !track.Latest.IsUncommitted)
        .Select(static track => (track.Latest.Topic, track.Latest.Group));

    /// <summary>Discards the waiting readings if one is older than this. See <see cref="Rounds.LinkTimes"/>.</summary>
    public void DiscardBefore(long connectedAtMs) =>
        IsOutdated |= _waiting.Count > 0 && _waiting[0].ReadAtMs < connectedAtMs;

    public void Observe(SourceOffset offset, long readAtMs, long previousAtMs)
    {
        var isNew = IsOutdated || offset.Offset != Latest.Offset || offset.Metadata != Latest.Metadata;
        if (IsOutdated)
        {
            previousAtMs = _waiting[0].PreviousAtMs;
            _waiting.Clear();
            IsOutdated = false;
        }

        if (offset.Offset < Latest.Offset)
        {
            // A reset: the work above it is to be done again, so it takes effect at once.
            _waiting.RemoveAll(reading => reading.Offset.Offset > offset.Offset);
            _safe = _safe?.Offset > offset.Offset ? offset : _safe;
            _lowest = Math.Min(_lowest, offset.Offset);
        }

        if (isNew)
        {
            if (_waiting.Count == WaitingMax)
            {
                previousAtMs = _waiting[^1].PreviousAtMs;
                _waiting.RemoveAt(WaitingMax - 1);
            }

            _waiting.Add(new(offset, readAtMs, previousAtMs));
        }

        Latest = offset;
    }

    /// <summary>Makes the offsets safe that were read before this time.</summary>
    public void Release(long caughtUpAtMs)
    {
        while (!IsOutdated && _waiting.Count > 0 && _waiting[0].ReadAtMs < caughtUpAtMs)
        {
            _safe = _waiting[0].Offset;
            _waiting.RemoveAt(0);
        }
    }

    /// <summary>The range for the group's offset here; null if that needs the unknown start.</summary>
    /// <param name="start">The mirror's first offset.</param>
    /// <param name="isSourceDown">If so, the mirror may have followed a trim without the commit before it.</param>
    public CopiedOffset? Choose(long createdAt, long? start, long end, bool isSourceDown = false)
    {
        if (_safe is null && start is null)
        {
            return null;
        }

        _hasChosenSafe |= _safe is not null;
        if (Latest.IsUncommitted)
        {
            // An offset that was copied before the source expired it is better than the start, and stays.
            return new(Latest.Topic, createdAt, Latest.Partition, start ?? 0, long.MaxValue, string.Empty);
        }

        // Below the start, a consumer would fall back to auto.offset.reset, which may skip to the end.
        var floor = isSourceDown ? start ?? 0 : Math.Min(start ?? 0, Latest.Offset);
        var lowest = Math.Min(end, Math.Max(_safe?.Offset ?? 0, floor));

        // Until an offset is safe, one that an earlier controller has installed may stay.
        var highest = _safe is null ? Math.Clamp(_lowest, lowest, end) : lowest;
        var note = highest == _safe?.Offset ? _safe.Metadata : string.Empty;
        return new(Latest.Topic, createdAt, Latest.Partition, lowest, highest, note);
    }

    private readonly record struct Reading(SourceOffset Offset, long ReadAtMs, long PreviousAtMs);
}
