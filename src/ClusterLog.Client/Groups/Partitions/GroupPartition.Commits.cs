namespace ClusterLog.Client.Groups;

/// <content>What is committed.</content>
internal sealed partial class GroupPartition
{
    private long _committed;
    private volatile bool _isCommitting;

    // A count, because the next record's transaction can begin while this one's is still returning.
    private int _commitHolds;

    // The first offset that was handed out since the last seek and is not committed. An aborted transaction
    // rewinds to it.
    private long _firstUncommitted = long.MaxValue;

    /// <summary>The last offset that is known to be committed, or <see cref="NoOffset"/>.</summary>
    public long Committed => Volatile.Read(ref _committed);

    /// <summary>Whether a handler's transaction commits the offset, so that no other commit may.</summary>
    public bool IsInTransaction => Volatile.Read(ref _commitHolds) > 0;

    /// <summary>Whether this offset is worth a commit. After a commit with an unknown outcome, any is.</summary>
    public bool IsNews(long offset) => offset >= 0 && (_isCommitting || offset != Committed);

    public void HoldCommits() => Interlocked.Increment(ref _commitHolds);

    public void AllowCommits() => Interlocked.Decrement(ref _commitHolds);

    /// <summary>An offset is about to be committed, and may be from now on.</summary>
    public void BeginCommit() => _isCommitting = true;

    /// <summary>The offset is committed.</summary>
    public void EndCommit(long offset)
    {
        Volatile.Write(ref _committed, offset);
        _isCommitting = false;
        lock (_gate)
        {
            _firstUncommitted = Math.Max(_firstUncommitted, offset);
        }
    }

    /// <summary>Whether this grant has handed out the record since its last seek, and has not committed it.</summary>
    public bool IsUncommitted(long offset)
    {
        lock (_gate)
        {
            return _firstUncommitted <= offset && offset < _position;
        }
    }

    /// <summary>Takes the offset that a transaction has committed, or rewinds after an abort.</summary>
    public void EndTransaction(long? committed)
    {
        if (committed is { } offset)
        {
            FinishBefore(offset);
            EndCommit(offset);
        }
        else if (Volatile.Read(ref _firstUncommitted) is not long.MaxValue and var first)
        {
            Seek(StartPosition.AtOffset(first));
        }

        if (IsEnding)
        {
            _onIdle();
        }
    }
}
