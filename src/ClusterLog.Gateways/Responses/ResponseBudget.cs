namespace ClusterLog.Gateways.Responses;

/// <summary>
/// Bounds the records in the HTTP responses that one front end is reading or sending. A response is admitted while the
/// others hold less than the budget, so one of any size can be sent. Large and ordinary responses can each use a
/// quarter whatever the other kind holds. The broker's own budget cannot serve here: the reads that feed these
/// responses queue for it, so they would always come first. Thread safe.
/// </summary>
/// <remarks>
/// Owners take turns: whenever one gets or gives back memory, its waiting responses go behind those of all others. So
/// a response waits for at most one turn of each other owner, however many responses that one has waiting.
/// </remarks>
internal sealed class ResponseBudget(long bytesMax, TimeProvider time)
{
    /// <summary>A response up to this size is like a connection's buffer: it is not counted and never waits.</summary>
    public const int FreeBytesMax = 64 << 10;

    private const int OrdinaryBytesMax = 8 << 20;

    /// <summary>Beyond this and the budget, even a response that is alone stops growing.</summary>
    private const int GrowingBytesMax = 64 << 20;

    /// <summary>How long a refusal counts as demand. Its caller does not wait here, but retries.</summary>
    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _waiting = new();
    private long _ordinaryBytes;
    private long _largeBytes;
    private long? _refusedAt;

    public TimeProvider Time => time;

    public long HeldBytes
    {
        get
        {
            lock (_gate)
            {
                return _ordinaryBytes + _largeBytes;
            }
        }
    }

    /// <summary>Whether a response needs memory that others hold. Those of paused clients then give way.</summary>
    public bool IsContended
    {
        get
        {
            lock (_gate)
            {
                return _waiting.Count > 0 || (_refusedAt is { } at && time.GetElapsedTime(at) < RefusalLifetime);
            }
        }
    }

    /// <summary>Starts counting the records of one response, until the result is disposed.</summary>
    /// <param name="owner">See <see cref="ResponseShare.Owner"/>.</param>
    public ResponseShare Open(string owner = "") => new(this) { Owner = owner };

    /// <summary>Changes the size of one response. False, and nothing changes, if it cannot grow.</summary>
    /// <param name="isForced">For bytes that stay in memory whether or not there is room.</param>
    public bool TryResize(string owner, long before, long after, bool isForced)
    {
        if (before == after || Math.Max(before, after) <= FreeBytesMax)
        {
            return true;
        }

        lock (_gate)
        {
            Count(before, sign: -1);
            var mayGrow = before < Math.Max(bytesMax, GrowingBytesMax) && HasRoomFor(after);
            var isResized = isForced || after < before || mayGrow;
            Count(isResized ? after : before, sign: 1);
            if (!isResized)
            {
                _refusedAt = time.GetTimestamp();
            }

            if (after < before)
            {
                EndTurn(owner, before);
            }

            AdmitWaiting();
            return isResized;
        }
    }

    /// <summary>
    /// Waits for its turn and takes the bytes, for a response that holds none. After a timeout (false) or cancellation
    /// it has none.
    /// </summary>
    public async Task<bool> TakeAsync(string owner, long bytes, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        LinkedListNode<Waiter> place;
        lock (_gate)
        {
            place = _waiting.AddLast(new Waiter(owner, bytes, turn));
            AdmitWaiting();
        }

        await turn.Task.WaitAsync(timeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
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

    // Invariant: nobody waits while there is room for its kind, so a newcomer cannot pass a waiter of that kind.
    private void AdmitWaiting()
    {
        while (FindNext() is { } place)
        {
            var (owner, bytes, turn) = place.Value;
            _waiting.Remove(place);
            Count(bytes, sign: 1);
            EndTurn(owner, bytes);
            turn.SetResult();
        }
    }

    private LinkedListNode<Waiter>? FindNext()
    {
        var place = _waiting.First;
        while (place is not null && !HasRoomFor(place.Value.Bytes))
        {
            place = place.Next;
        }

        return place;
    }

    // Only waiters of the same kind move, or an owner's many ordinary responses would starve its large one.
    private void EndTurn(string owner, long bytes)
    {
        var place = _waiting.First;
        for (var left = _waiting.Count; left > 0; left--)
        {
            var next = place!.Next;
            if (place.Value.Owner == owner && IsLarge(place.Value.Bytes) == IsLarge(bytes))
            {
                _waiting.Remove(place);
                _waiting.AddLast(place);
            }

            place = next;
        }
    }

    private static bool IsLarge(long bytes) => bytes > OrdinaryBytesMax;

    private bool HasRoomFor(long bytes)
    {
        var heldByKind = IsLarge(bytes) ? _largeBytes : _ordinaryBytes;
        return _ordinaryBytes + _largeBytes < bytesMax || heldByKind < bytesMax / 4;
    }

    private void Count(long bytes, int sign)
    {
        if (IsLarge(bytes))
        {
            _largeBytes += sign * bytes;
        }
        else if (bytes > FreeBytesMax)
        {
            _ordinaryBytes += sign * bytes;
        }
    }

    private readonly record struct Waiter(string Owner, long Bytes, TaskCompletionSource Turn);
}
