namespace ClusterLog.Broker.Foundation;

/// <summary>
/// A bound on bytes for which callers wait, first come, first served. A caller is admitted while fewer than
/// <paramref name="bytesMax"/> are taken, so no size starves, and the bound is exceeded by one caller at most.
/// Thread safe.
/// </summary>
internal sealed class ByteGate(long bytesMax, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<(long Bytes, TaskCompletionSource Turn)> _waiting = new();
    private long _taken;

    public long Taken => Volatile.Read(ref _taken);

    /// <summary>Takes bytes if that needs no wait.</summary>
    public bool TryTake(long bytes)
    {
        lock (_lock)
        {
            // Invariant: nobody waits while there is room.
            var hasRoom = _taken < bytesMax;
            _taken += hasRoom ? bytes : 0;
            return hasRoom;
        }
    }

    /// <summary>Counts bytes that are in memory already, whether or not there is room.</summary>
    public void Add(long bytes)
    {
        lock (_lock)
        {
            _taken += bytes;
        }
    }

    /// <summary>Waits for its turn and takes the bytes. After a timeout (false) or cancellation it has none.</summary>
    public async Task<bool> TakeAsync(long bytes, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        LinkedListNode<(long, TaskCompletionSource)> place;
        lock (_lock)
        {
            place = _waiting.AddLast((bytes, turn));
            Admit();
        }

        await turn.Task.WaitAsync(timeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        lock (_lock)
        {
            if (place.List is null)
            {
                return true;
            }

            _waiting.Remove(place);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return false;
    }

    public void Give(long bytes)
    {
        lock (_lock)
        {
            _taken -= bytes;
            Admit();
        }
    }

    private void Admit()
    {
        while (_taken < bytesMax && _waiting.First is { Value: var (bytes, turn) })
        {
            _waiting.RemoveFirst();
            _taken += bytes;
            turn.SetResult();
        }
    }
}
