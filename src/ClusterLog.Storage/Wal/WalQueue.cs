using ClusterLog.Raft;

namespace ClusterLog.Storage.Wal;

/// <summary>
/// The lane's work, from submission until it is in a block. <see cref="Add"/> is thread-safe; the rest runs on the lane's thread.
/// </summary>
/// <remarks>
/// What frees room while there is little: removals and trims. Their few bytes go into WAL space that was written before, so
/// they need not wait behind writes that are held for want of room, which would never come.
/// <para>
/// A removal may pass all writes. Of its own group's none counts behind it: recovery drops the group whatever else it
/// finds, and they are not even laid out. A trim may pass writes that its group has made since the log's new start: its
/// segments hold all before that, and recovery takes nothing from the WAL that segments hold. Neither passes what the lane
/// was asked of the same group beside writes: a repair of the log, its return, a trim that waits itself.
/// </para>
/// </remarks>
internal sealed class WalQueue(WalGroups groups)
{
    private readonly Lock _gate = new();
    private readonly Queue<WalWork> _pending = new();
    private readonly Queue<WalWork> _passing = new();
    private readonly HashSet<GroupId> _notPassed = [];
    private List<WalWork> _arrived = [];
    private List<WalWork> _taken = [];

    // So many items at the head of _pending may be older than a removal that has passed them.
    private int _held;

    public bool HasPending => _pending.Count > 0;

    public bool HasPassing => _passing.Count > 0;

    /// <summary>Whether pending work may have been overtaken by a removal.</summary>
    public bool HasHeld => _held > 0;

    public void Add(WalWork work)
    {
        lock (_gate)
        {
            _arrived.Add(work);
        }
    }

    public void TakeArrived()
    {
        lock (_gate)
        {
            (_arrived, _taken) = (_taken, _arrived);
        }

        foreach (var work in _taken)
        {
            _pending.Enqueue(work);
        }

        _taken.Clear();
    }

    /// <summary>Moves removals and trims ahead of the writes that wait for free space.</summary>
    public void TakePassing()
    {
        _notPassed.Clear();
        for (var left = _pending.Count; left > 0; left--)
        {
            var work = _pending.Dequeue();
            if (MayPass(work))
            {
                _passing.Enqueue(work);
                continue;
            }

            _pending.Enqueue(work);
            if (work.Submission is null)
            {
                _notPassed.Add(work.Group);
            }
        }

        _held = _pending.Count;
    }

    /// <summary>The next item to write.</summary>
    public bool TryPeek(out WalWork work) => _passing.TryPeek(out work) || _pending.TryPeek(out work);

    /// <summary>Removes the item that <see cref="TryPeek"/> returned.</summary>
    public WalWork Dequeue()
    {
        if (_passing.TryDequeue(out var work))
        {
            return work;
        }

        _held = Math.Max(0, _held - 1);
        return _pending.Dequeue();
    }

    /// <summary>Empties the queue after a failure. Passing work is dropped: it has no completion to notify.</summary>
    public void DrainTo(List<WalWork> failed)
    {
        failed.AddRange(_pending);
        _pending.Clear();
        _passing.Clear();
    }

    private bool MayPass(in WalWork work)
    {
        if (work.Submission is not null || work.Fence is not null || work.Remade is not null
            || _notPassed.Contains(work.Group))
        {
            return false;
        }

        return work.Trim is not { } start
            || (groups.Find(work.Group) is { } group && start.Index <= group.LastIndex);
    }
}
