using ClusterLog.Client.Metadata;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Consuming;

/// <summary>
/// How far a partition has been fetched. Owned by the <see cref="FetchLoop"/>, save for what says otherwise. One that is read from
/// elsewhere, or again after a pause, gets another cursor: so nothing that was under way for the earlier one is taken for its own.
/// </summary>
internal sealed class PartitionCursor
{
    /// <summary>An <see cref="EndOffset"/> that the loop has to ask the leader for.</summary>
    public const long UnknownEnd = long.MaxValue - 1;

    private const long NotKnown = -1;

    private long _startedAt = NotKnown;
    private long _highWatermark = NotKnown;
    private volatile bool _isRemoved;
    private volatile bool _isHeld;
    private string? _damage;
    private int _sameDamage;
    private long? _unmatchedTime;
    private long? _endBeforeSearch;

    public PartitionCursor(TopicPartition id, StartPosition start, long endOffset = long.MaxValue)
    {
        Id = id;
        Route = new PartitionRoute(id);
        EndOffset = endOffset;
        StartsAtEarliest = start.Kind is StartPositionKind.Earliest or StartPositionKind.Timestamp;
        if (start.Kind == StartPositionKind.Offset)
        {
            NextOffset = _startedAt = start.Value;
        }
        else
        {
            LookFor = OffsetLookup.ToTimestamp(start);
        }
    }

    public TopicPartition Id { get; }

    /// <summary>The topic that its offsets belong to; empty while brokers send no ids.</summary>
    public Guid TopicId { get; set; }

    /// <summary>Collects what is no lag; null if nobody asks for the lag.</summary>
    public UncountedOffsets? Uncounted { get; init; }

    /// <summary>Who leads it.</summary>
    public PartitionRoute Route { get; }

    /// <summary>The first offset that has not been fetched, unless it is being looked for.</summary>
    public long NextOffset { get; private set; }

    /// <summary>The time whose offset is to be asked for, as in a ListOffsets request; null where <see cref="NextOffset"/> is known.</summary>
    public long? LookFor { get; private set; }

    /// <summary>The offset that was out of range, while it is looked for another one.</summary>
    public long? OutOfRange { get; private set; }

    /// <summary>The offset before which to stop; long.MaxValue for never.</summary>
    public long EndOffset { get; set; }

    /// <summary>Whether the end has to be looked up before anything else.</summary>
    public bool NeedsEnd => EndOffset == UnknownEnd;

    /// <summary>The last error, once the end lookup has failed for the request timeout.</summary>
    public ClusterLogException? EndError { get; set; }

    /// <summary>Whether its position and its end are known, and nothing is to be looked up.</summary>
    public bool HasRange => !NeedsEnd && LookFor is null && ConfirmsFor is null;

    /// <summary>Whether all that is wanted has been fetched.</summary>
    public bool IsDone => HasRange && (ChecksStart ? NextOffset == EndOffset : NextOffset >= EndOffset);

    /// <summary>The ancestor that has to be fetched further before this partition is; null for none.</summary>
    public PartitionCursor? WaitsFor { get; set; }

    /// <summary>The child for which the leader is to confirm the high watermark; null for none.</summary>
    public int? ConfirmsFor { get; set; }

    /// <summary>The child for which <see cref="ConfirmedEnd"/> was looked up; 0 for none.</summary>
    public int ConfirmedFor { get; private set; }

    /// <summary>A high watermark that, unlike a fetch's, cannot come from a deposed leader or a follower.</summary>
    public long ConfirmedEnd { get; private set; }

    /// <summary>
    /// Whether a start past <see cref="EndOffset"/> is still to be fetched once. Only the leader can tell an offset
    /// that is out of range from one behind an open transaction.
    /// </summary>
    public bool ChecksStart { get; set; }

    /// <summary>The question about it that is under way; null if there is none. Answers to others are not for it any more.</summary>
    public Question? Question { get; set; }

    /// <summary>Whether a broker is being asked about it.</summary>
    public bool IsBusy => Question is not null;

    /// <summary>The leader that it was last asked of; null once there was none to ask.</summary>
    public PartitionLeader? Leader { get; set; }

    /// <summary>The follower that it is read from, with the term of the leader that named it; null for none.</summary>
    public PartitionLeader? Follower { get; set; }

    /// <summary>When the leader is asked again, as a timestamp.</summary>
    public long FollowerUntil { get; set; }

    /// <summary>Whether <see cref="NextOffset"/> comes from records that were fetched, and so was committed once.</summary>
    public bool HasFetched { get; private set; }

    /// <summary>
    /// Whether what it starts with is the earliest record, or the earliest since a time: as long as nothing was fetched, what
    /// is gone meanwhile was not missed.
    /// </summary>
    public bool StartsAtEarliest { get; }

    /// <summary>How often it has failed since it last succeeded.</summary>
    public int Failures { get; set; }

    /// <summary>The timestamp of the first of these failures.</summary>
    public long FailingSince { get; set; }

    /// <summary>When it may be tried again, as a timestamp.</summary>
    public long PausedUntil { get; set; }

    /// <summary>The leader that failed; one of a later term may be tried at once.</summary>
    public PartitionLeader? StaleLeader { get; set; }

    /// <summary>
    /// Whether its question went to a broker that leads it no more. That one may not know, or be gone without a word: the new
    /// leader is asked at once.
    /// </summary>
    public bool HasMovedTo(PartitionLeader? leader) =>
        IsBusy && leader is not null && Leader is { } asked && leader.Term > asked.Term && leader.Address != asked.Address;

    /// <summary>The offset at which it began; -1 until that is known. Any thread.</summary>
    public long StartedAt => Volatile.Read(ref _startedAt);

    /// <summary>One past the last committed record, as of the last answer; -1 until there is one. Any thread reads it.</summary>
    public long HighWatermark
    {
        get => Volatile.Read(ref _highWatermark);
        set => Volatile.Write(ref _highWatermark, value);
    }

    /// <summary>Whether nothing of it is wanted any more: what has been fetched is not read either. Any thread.</summary>
    public bool IsRemoved
    {
        get => _isRemoved;
        set => _isRemoved = value;
    }

    /// <summary>Whether enough of it waits to be read, so that no more is to be fetched. Its reader sets it, on any thread.</summary>
    public bool IsHeld
    {
        get => _isHeld;
        set => _isHeld = value;
    }

    /// <summary>Tells how often in a row the batch at <see cref="NextOffset"/> has come with this damage, now included.</summary>
    public int CountDamage(string damage)
    {
        _sameDamage = damage == _damage ? _sameDamage + 1 : 1;
        _damage = damage;
        return _sameDamage;
    }

    /// <summary>What comes before this offset has been fetched.</summary>
    public void Advance(long nextOffset)
    {
        _damage = null;
        NextOffset = nextOffset;
        HasFetched = true;
        Failures = 0;
    }

    /// <summary>It goes on at this offset, which was looked for, or is the first that is left.</summary>
    public void MoveTo(long offset)
    {
        (NextOffset, LookFor, OutOfRange, HasFetched, Failures) = (offset, null, null, false, 0);
        ChecksStart = false;
        Interlocked.CompareExchange(ref _startedAt, offset, NotKnown);
    }

    /// <summary>
    /// Takes the answer to <see cref="LookFor"/>. If no record is as new as the start time, the start is the end of the
    /// partition. The time is then searched once more, because a record may have arrived before the end was read.
    /// </summary>
    /// <param name="found">The offset, or -1 for no such record.</param>
    /// <returns>The offset to start at; null if another lookup is needed.</returns>
    public long? TakeLookup(long found)
    {
        if (_unmatchedTime is { } time)
        {
            (LookFor, _unmatchedTime, _endBeforeSearch) = (time, null, found);
            return null;
        }

        if (found < 0 && _endBeforeSearch is null)
        {
            (_unmatchedTime, LookFor) = (LookFor, OffsetLookup.Latest);
            return null;
        }

        return found < 0 ? _endBeforeSearch : found;
    }

    /// <summary>Takes the answer to <see cref="ConfirmsFor"/>.</summary>
    public void ConfirmEnd(int child, long end)
    {
        (ConfirmsFor, ConfirmedFor, Failures) = (null, child, 0);
        ConfirmedEnd = HighWatermark = end;
    }

    /// <summary>The offset of a time is to be asked for.</summary>
    public void Look(long timestamp, long? outOfRange) => (LookFor, OutOfRange) = (timestamp, outOfRange);
}
