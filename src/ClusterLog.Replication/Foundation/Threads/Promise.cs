namespace ClusterLog.Replication.Foundation.Threads;

/// <summary>
/// An answer that somebody waits for: given once, from any thread. Who waits goes on as one of that thread's
/// <see cref="FollowUps"/>, and at once where it has not begun any work.
/// </summary>
internal sealed class Promise<T> : IThreadPoolWorkItem
{
    private readonly TaskCompletionSource<T> _source = new();
    private T _answer = default!;
    private Exception? _error;
    private int _isGiven;

    /// <summary>What is waited for.</summary>
    public Task<T> Task => _source.Task;

    /// <summary>Whether it was answered.</summary>
    public bool IsGiven => Volatile.Read(ref _isGiven) != 0;

    /// <summary>Answers; false, and nothing happens, where that was done before.</summary>
    public bool TryGive(T answer) => TryGive(answer, null);

    /// <summary>Answers with a failure; false, and nothing happens, where it was answered before.</summary>
    public bool TryFail(Exception error) => TryGive(default!, error);

    private bool TryGive(T answer, Exception? error)
    {
        if (Interlocked.Exchange(ref _isGiven, 1) != 0)
        {
            return false;
        }

        (_answer, _error) = (answer, error);
        if (!FollowUps.TryAdd(this))
        {
            Complete();
        }

        return true;
    }

    private void Complete()
    {
        if (_error is null)
        {
            _source.SetResult(_answer);
        }
        else
        {
            _source.SetException(_error);
        }
    }

    void IThreadPoolWorkItem.Execute() => Complete();
}
