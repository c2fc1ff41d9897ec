using ClusterLog.Client.Consuming;
using ClusterLog.Client.Records;

namespace ClusterLog.Client.Groups;

/// <content>What is handed out and processed.</content>
internal sealed partial class GroupPartition
{
    private OpenRecords _records = new();
    private int _redriving;

    // How far the reader has come, also if it has found no record yet; and the lowest offset that a child waits for.
    private long _reached = NoOffset;
    private long _awaited = long.MaxValue;

    /// <summary>Whether nothing of it is being processed that was begun before it was to be let go.</summary>
    public bool IsIdle
    {
        get
        {
            lock (_gate)
            {
                return _records.IsIdle && _redriving == 0;
            }
        }
    }

    /// <summary>
    /// The first offset that is not processed, or <see cref="NoOffset"/> where there is nothing to keep: who begins at the earliest
    /// record and has read none begins at the earliest the next time too, should that be another by then.
    /// </summary>
    public long Processed
    {
        get
        {
            lock (_gate)
            {
                return _records.First ?? (_position == NoOffset && _start.Kind == StartPositionKind.Earliest ? NoOffset : FindPosition());
            }
        }
    }

    /// <summary>
    /// Whether all records below the offset are processed or skipped. If not, that is reported later.
    /// </summary>
    public bool HasProcessed(long offset)
    {
        lock (_gate)
        {
            if (FindProgress() >= offset)
            {
                return true;
            }

            _awaited = Math.Min(_awaited, offset);
            return false;
        }
    }

    /// <summary>
    /// Hands out a record, if the partition is still read by this cursor. What is given back is to be named when something becomes of
    /// the record.
    /// </summary>
    /// <param name="cursor">What the record was fetched for.</param>
    /// <param name="offset">The record's.</param>
    /// <param name="isStarted">Whether its processing begins with that; otherwise <see cref="TryStart"/> is to be asked.</param>
    public OpenRecords? TryHandOut(PartitionCursor cursor, long offset, bool isStarted)
    {
        lock (_gate)
        {
            if (_cursor != cursor)
            {
                return null;
            }

            if (_isHeld || (isStarted && _session.IsOver))
            {
                // It waits, or is about to be lost. Until then it must not look as if this record had been read.
                Change(static () => { });
                return null;
            }

            _records.Add(offset);
            _firstUncommitted = Math.Min(_firstUncommitted, offset);
            if (isStarted)
            {
                _records.TryStart(offset, isEnding: false);
            }

            _position = offset + 1;
            return _records;
        }
    }

    /// <summary>All records that were handed out are processed.</summary>
    public void FinishAll()
    {
        lock (_gate)
        {
            _records.FinishAll();
        }

        ReportProgress();
    }

    /// <summary>The application says that all records before this offset are processed.</summary>
    public void FinishBefore(long offset)
    {
        lock (_gate)
        {
            _records.FinishBefore(offset);
        }

        ReportProgress();
    }

    /// <summary>More is committed than was handed out: so where it began is to be known, be it the earliest record, to go back to that.</summary>
    public void KeepStart()
    {
        lock (_gate)
        {
            _position = FindPosition();
        }
    }

    /// <summary>There are no more records before this offset.</summary>
    public void Reach(PartitionCursor cursor, long next)
    {
        lock (_gate)
        {
            if (_cursor == cursor && (_position != NoOffset || _start.Kind != StartPositionKind.Earliest))
            {
                _position = next;
                _uncounted.RemoveBelow(next);
            }

            _reached = _cursor == cursor ? next : _reached;
        }

        ReportProgress();
    }

    /// <summary>Whether the processing of a record that was handed out may begin.</summary>
    public bool TryStart(OpenRecords records, long offset, bool isEnding)
    {
        lock (_gate)
        {
            if (_session.IsOver)
            {
                // Somebody else may be at it by now.
                records.Leave(offset);
                return false;
            }

            return records.TryStart(offset, isEnding || IsEnding);
        }
    }

    /// <summary>
    /// Whether a redriven record may be processed now. If so, the partition is not let go before it ends.
    /// </summary>
    public bool TryStartRedriven()
    {
        lock (_gate)
        {
            if (!_isStarted || _isPaused || IsEnding || _session.IsOver)
            {
                return false;
            }

            _redriving++;
            return true;
        }
    }

    /// <summary>See <see cref="OpenRecords.WaitUntilFirstAsync"/>. After a seek, no earlier record is first.</summary>
    public Task<bool> WaitUntilFirstAsync(OpenRecords records, long offset)
    {
        lock (_gate)
        {
            return records == _records ? records.WaitUntilFirstAsync(offset) : Task.FromResult(false);
        }
    }

    public void EndRedriven()
    {
        lock (_gate)
        {
            _redriving--;
        }

        if (IsEnding && IsIdle)
        {
            _onIdle();
        }
    }

    /// <summary>Nobody is at a record any more. To say that it is processed after all, or again, is right too.</summary>
    public void Settle(OpenRecords records, long offset, bool isProcessed)
    {
        bool isIdle;
        lock (_gate)
        {
            if (isProcessed)
            {
                records.Finish(offset);
            }
            else
            {
                records.Leave(offset);
            }

            isIdle = IsEnding && _records.IsIdle && _redriving == 0;
        }

        if (isIdle)
        {
            _onIdle();
        }

        ReportProgress();
    }

    private long FindProgress() => _records.First ?? (_position == NoOffset ? _reached : _position);

    private void ReportProgress()
    {
        if (Volatile.Read(ref _awaited) == long.MaxValue)
        {
            return;
        }

        lock (_gate)
        {
            if (FindProgress() < _awaited)
            {
                return;
            }

            _awaited = long.MaxValue;
        }

        _onMoved();
    }
}
