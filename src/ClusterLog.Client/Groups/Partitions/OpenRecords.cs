namespace ClusterLog.Client.Groups;

/// <summary>
/// Records of one partition that were handed out, in the order of offsets, and what has become of them: so it is known from where on
/// not all are processed. Bounded by its callers, who hand out few at a time. Not thread safe.
/// </summary>
internal sealed class OpenRecords
{
    // From the first that is not finished on. Invariant: _finished and _left are parts of it, and have nothing in common. A record may
    // be finished that was never started, since its result was there.
    private readonly Queue<long> _open = new();
    private readonly HashSet<long> _finished = [];
    private readonly HashSet<long> _left = [];
    private readonly Dictionary<long, TaskCompletionSource<bool>> _waiting = [];
    private long _startedMax = -1;

    /// <summary>The first that is not processed; null if all are.</summary>
    public long? First => _open.TryPeek(out var first) ? first : null;

    /// <summary>
    /// Whether, once no more are to start, nothing goes on: all up to the last that was started are finished or left.
    /// </summary>
    public bool IsIdle => !_open.Any(offset => offset <= _startedMax && !_finished.Contains(offset) && !_left.Contains(offset));

    /// <summary>A record is handed out; its offset is higher than any before.</summary>
    public void Add(long offset) => _open.Enqueue(offset);

    /// <summary>
    /// Whether its processing may begin. Once the partition is to be let go, only what lies before a record that was started may: it
    /// would be processed again otherwise, together with that one.
    /// </summary>
    public bool TryStart(long offset, bool isEnding)
    {
        if (isEnding && (offset > _startedMax || _left.Count > 0))
        {
            if (offset <= _startedMax)
            {
                Leave(offset);
            }

            return false;
        }

        _startedMax = Math.Max(_startedMax, offset);
        return true;
    }

    /// <summary>A record is processed. To say it again does nothing.</summary>
    public void Finish(long offset)
    {
        if (First is not { } first || offset < first)
        {
            return;
        }

        _left.Remove(offset);
        _finished.Add(offset);
        DropFinished();
    }

    /// <summary>All before this offset are processed, whoever is still at them.</summary>
    public void FinishBefore(long offset)
    {
        while (First is { } first && first < offset)
        {
            _open.Dequeue();
            _finished.Remove(first);
            _left.Remove(first);
        }

        DropFinished();
    }

    /// <summary>All that were handed out are processed.</summary>
    public void FinishAll()
    {
        _open.Clear();
        _finished.Clear();
        _left.Clear();
        EndWaits();
    }

    /// <summary>A record that was started is not processed, and nobody is at it any more.</summary>
    public void Leave(long offset)
    {
        if (First is { } first && offset >= first && !_finished.Contains(offset))
        {
            _left.Add(offset);
            EndWaits();
        }
    }

    /// <summary>Completes with true when all earlier records are processed, or with false when one is left.</summary>
    public Task<bool> WaitUntilFirstAsync(long offset)
    {
        var wait = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting[offset] = wait;
        EndWaits();
        return wait.Task;
    }

    private void EndWaits()
    {
        if (_waiting.Count == 0)
        {
            return;
        }

        var limit = _left.Count == 0 ? long.MaxValue : _left.Min();
        foreach (var (offset, wait) in _waiting)
        {
            if (First is null || offset <= First || offset > limit)
            {
                _waiting.Remove(offset);
                wait.SetResult(offset == First);
            }
        }
    }

    private void DropFinished()
    {
        while (First is { } next && _finished.Remove(next))
        {
            _open.Dequeue();
        }

        EndWaits();
    }
}
