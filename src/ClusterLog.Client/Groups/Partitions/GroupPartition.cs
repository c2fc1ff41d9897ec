using System.Diagnostics.CodeAnalysis;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using Grant = ClusterLog.Protocol.Messages.AssignedPartition;

namespace ClusterLog.Client.Groups;

/// <summary>
/// A partition by one grant: where it is read, what of it is being processed, what is committed. Begins when it is started, and ends
/// when it is let go or lost. Thread safe.
/// </summary>
[SuppressMessage(
    "Design", "CA1001", Justification = "Handlers may ask the tokens at any time; without a timer their sources hold nothing.")]
internal sealed partial class GroupPartition
{
    /// <summary>No offset is known, or none was committed.</summary>
    public const long NoOffset = -1;

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly CancellationTokenSource _lost = new();
    private readonly MemberSession _session;
    private readonly FetchLoop _fetching;
    private readonly Action _onIdle;
    private readonly Action _onMoved;
    private StartPosition _start;
    private long _position;
    private long _highWatermark = NoOffset;
    private long _endsAt = long.MaxValue;
    private PartitionCursor? _cursor;
    private UncountedOffsets _uncounted = new();
    private bool _isStarted;
    private bool _isPaused;
    private volatile bool _isHeld;

    /// <param name="grant">The partition as it was assigned.</param>
    /// <param name="session">The life of the member that has it.</param>
    /// <param name="start">Where it begins.</param>
    /// <param name="fetching">What fetches it.</param>
    /// <param name="onIdle">Called when it is to be let go, and nothing of it is being processed any more.</param>
    /// <param name="onMoved">Called after a seek, and when an offset of <see cref="HasProcessed"/> is reached.</param>
    public GroupPartition(
        Grant grant, MemberSession session, StartPosition start, FetchLoop fetching, Action onIdle, Action onMoved)
    {
        _onMoved = onMoved;
        _isHeld = grant.Parents.Count > 0;
        (Id, Epoch, _session) = (new TopicPartition(grant.Topic, grant.Partition), grant.Epoch, session);
        (_committed, _start, _fetching, _onIdle) = (Math.Max(grant.CommittedOffset, NoOffset), start, fetching, onIdle);
        (TopicId, GrantedStart) = (grant.TopicId, start);
        _position = start.Kind == StartPositionKind.Offset ? start.Value : NoOffset;
    }

    public TopicPartition Id { get; }

    public Guid TopicId { get; }

    /// <summary>Where it begins unless the application seeks.</summary>
    public StartPosition GrantedStart { get; }

    public long Epoch { get; }

    public string MemberId => _session.MemberId;

    /// <summary>Whether it has been started, and so the application knows of it.</summary>
    public bool IsStarted => Volatile.Read(ref _isStarted);

    /// <summary>Completes when those who keep what has been processed are ready for it; with false if they never are.</summary>
    public TaskCompletionSource<bool> Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>When it is let go whatever goes on, as a timestamp; <see cref="long.MaxValue"/> while it is not to be let go.</summary>
    public long EndsAt => Volatile.Read(ref _endsAt);

    /// <summary>Whether it is to be let go.</summary>
    public bool IsEnding => EndsAt != long.MaxValue;

    /// <summary>Cancelled when it is to be let go: nothing new begins, and nobody waits for another attempt.</summary>
    public CancellationToken Ending => _ending.Token;

    /// <summary>Cancelled when it may be with another member.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>One past the last record that was handed out; where it begins before that, if that is known.</summary>
    public long HandedOut
    {
        get
        {
            lock (_gate)
            {
                return FindPosition();
            }
        }
    }

    /// <summary>From now on it is fetched.</summary>
    public void Start() => Change(() => _isStarted = true);

    public void Pause() => Change(() => _isPaused = true);

    public void Resume() => Change(() => _isPaused = false);

    /// <summary>Stops or resumes handing out records, for <see cref="ParentHolds"/>.</summary>
    public void Hold(bool isHeld)
    {
        if (_isHeld != isHeld)
        {
            Change(() => _isHeld = isHeld);
        }
    }

    /// <summary>Goes on elsewhere. What is being processed has no effect on what is committed any more.</summary>
    public void Seek(StartPosition position)
    {
        Change(() =>
        {
            (_records, _start, _firstUncommitted) = (new OpenRecords(), position, long.MaxValue);
            _uncounted = new();
            _position = position.Kind == StartPositionKind.Offset ? position.Value : NoOffset;
            _reached = NoOffset;
        });
        _onMoved();
    }

    /// <summary>Reads from the first offset on that is not processed: for another reader, after the one before has ended.</summary>
    public void Rewind() => Change(() =>
        (_records, _position, _uncounted) = (new OpenRecords(), _records.First ?? _position, new UncountedOffsets()));

    /// <summary>It is to be let go: nothing more is handed out.</summary>
    public void End(long endsAt)
    {
        Change(() => _endsAt = Math.Min(_endsAt, endsAt));

        // Only code of this client waits for that, and goes on from here for a moment.
        _ending.Cancel();
        if (IsIdle)
        {
            _onIdle();
        }
    }

    /// <summary>It may be with another member. Completes when the handlers' own code has been told.</summary>
    public Task LoseAsync()
    {
        End(endsAt: 0);
        return _lost.CancelAsync();
    }

    /// <summary>How things are.</summary>
    public AssignedPartition Describe()
    {
        lock (_gate)
        {
            var (position, end) = (FindPosition(), Math.Max(_highWatermark, _cursor?.HighWatermark ?? NoOffset));
            return new AssignedPartition(Id, Epoch)
            {
                Position = position < 0 ? null : new Offset(position),
                CommittedOffset = Committed < 0 ? null : new Offset(Committed),
                HighWatermark = end < 0 ? null : new Offset(end),
                Uncounted = position < 0 || end < 0 ? 0 : _uncounted.Count(position, end),
                IsPaused = _isPaused,
                TopicId = TopicId,
            };
        }
    }

    private long FindPosition() => _position != NoOffset ? _position : _cursor?.StartedAt ?? NoOffset;

    /// <summary>Changes how it is read: by another cursor, since what was fetched for the one before is not what is wanted now.</summary>
    private void Change(Action change)
    {
        lock (_gate)
        {
            if (_cursor is { } cursor)
            {
                _fetching.Remove(cursor);
                _highWatermark = cursor.HighWatermark;
                if (_position == NoOffset && _start.Kind != StartPositionKind.Earliest && cursor.StartedAt != NoOffset)
                {
                    // "Latest" is what it was when it was first asked for.
                    _position = cursor.StartedAt;
                }
            }

            change();

            // A held partition looks up its end now. Later, that would skip what is written in the meantime.
            var waits = _isHeld && (_position != NoOffset || _start.Kind != StartPositionKind.Latest);
            _cursor = !_isStarted || _isPaused || waits || IsEnding || _session.IsOver
                ? null
                : new PartitionCursor(Id, _position == NoOffset ? _start : StartPosition.AtOffset(_position))
                {
                    TopicId = TopicId,
                    Uncounted = _uncounted,
                };
            if (_cursor is not null)
            {
                _fetching.Add(_cursor);
            }
        }
    }
}
