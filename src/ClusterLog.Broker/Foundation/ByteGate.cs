using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Broker.Foundation;

/// <summary>
/// A bound on bytes for which callers wait, first come, first served. A caller is admitted while fewer than
/// <paramref name="bytesMax"/> are taken, so no size starves, and the bound is exceeded by one caller at most.
/// Where callers name an owner, others can pass one that fills the gate, by up to a quarter more. Thread safe.
/// </summary>
internal sealed class ByteGate(long bytesMax, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Waiter> _waiting = new();
    private readonly CallerShares _shares = new();
    private long _taken;

    public long Taken => Volatile.Read(ref _taken);

    /// <summary>Takes bytes if that needs no wait.</summary>
    public bool TryTake(long bytes, string owner = "")
    {
        lock (_lock)
        {
            // Invariant: nobody waits while there is room.
            var hasRoom = _taken < bytesMax || _shares.HasReserveFor(owner, bytesMax);
            Count(owner, hasRoom ? bytes : 0);
            return hasRoom;
        }
    }

    /// <summary>Counts bytes that are in memory already, whether or not there is room.</summary>
    public void Add(long bytes)
    {
        lock (_lock)
        {
            Count(owner: "", bytes);
        }
    }

    /// <summary>Waits for its turn and takes the bytes. After a timeout (false) or cancellation it has none.</summary>
    public Task<bool> TakeAsync(long bytes, TimeSpan timeout, CancellationToken cancellationToken) =>
        TakeAsync(bytes, owner: "", timeout, cancellationToken);

    /// <summary>The same for an owner, who must also be named when the bytes are given back.</summary>
    public async Task<bool> TakeAsync(long bytes, string owner, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        LinkedListNode<Waiter> place;
        lock (_lock)
        {
            place = _waiting.AddLast(new Waiter(bytes, owner, turn));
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

    public void Give(long bytes, string owner = "")
    {
        lock (_lock)
        {
            Count(owner, -bytes);
            Admit();
        }
    }

    private void Admit()
    {
        while (FindNext() is { } next)
        {
            _waiting.Remove(next);
            Count(next.Value.Owner, next.Value.Bytes);
            next.Value.Turn.SetResult();
        }
    }

    private LinkedListNode<Waiter>? FindNext()
    {
        var next = _waiting.First;
        if (next is null || _taken < bytesMax)
        {
            return next;
        }

        if (_shares.FindDominant(bytesMax) is not { } dominant)
        {
            return null;
        }

        while (next is not null && next.Value.Owner == dominant)
        {
            next = next.Next;
        }

        return next;
    }

    private void Count(string owner, long bytes)
    {
        _taken += bytes;
        _shares.Add(owner, bytes);
    }

    private readonly record struct Waiter(long Bytes, string Owner, TaskCompletionSource Turn);
}
