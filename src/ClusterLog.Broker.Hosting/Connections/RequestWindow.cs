namespace ClusterLog.Broker.Hosting.Connections;

/// <summary>
/// Bounds what one connection has in flight, by requests and by bytes (of batches on their way in, of replies on their
/// way out). When it is full the connection is not read any more, and TCP makes the client wait.
/// </summary>
internal sealed class RequestWindow
{
    private readonly Lock _lock = new();
    private readonly int _requestsMax;
    private readonly long _bytesMax;
    private int _requests;
    private int _shelved;
    private long _bytes;
    private TaskCompletionSource? _room;
    private TaskCompletionSource? _empty;

    public RequestWindow(int requestsMax, long bytesMax)
    {
        _requestsMax = requestsMax;
        _bytesMax = bytesMax;
    }

    public bool IsEmpty => Requests == 0;

    /// <summary>Whether no more requests may start now.</summary>
    public bool IsFull
    {
        get
        {
            lock (_lock)
            {
                return !HasRoom;
            }
        }
    }

    /// <summary>Requests in flight.</summary>
    public int Requests
    {
        get
        {
            lock (_lock)
            {
                return _requests;
            }
        }
    }

    /// <summary>Waits until one more request may start. One caller at a time: the connection's reader.</summary>
    public Task WaitForRoomAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (HasRoom)
            {
                return Task.CompletedTask;
            }

            _room = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _room.Task.WaitAsync(cancellationToken);
        }
    }

    public void Enter()
    {
        lock (_lock)
        {
            _requests++;
        }
    }

    /// <summary>A request in flight weighs more (or, negative, less) bytes from now on.</summary>
    public void AddBytes(long bytes)
    {
        lock (_lock)
        {
            _bytes += bytes;
            SignalRoom();
        }
    }

    /// <summary>A request stays in flight, and takes no room from now on.</summary>
    /// <param name="bytes">What it weighed.</param>
    public void Shelve(long bytes)
    {
        lock (_lock)
        {
            _shelved++;
            _bytes -= bytes;
            SignalRoom();
        }
    }

    /// <summary>A request is answered.</summary>
    /// <param name="bytes">What it weighs.</param>
    /// <param name="isShelved">Whether it took no more room.</param>
    public void Leave(long bytes, bool isShelved = false)
    {
        lock (_lock)
        {
            _requests--;
            _shelved -= isShelved ? 1 : 0;
            _bytes -= bytes;
            SignalRoom();
            if (_requests == 0)
            {
                _empty?.TrySetResult();
                _empty = null;
            }
        }
    }

    /// <summary>Completes when nothing is in flight.</summary>
    public Task WhenEmptyAsync()
    {
        lock (_lock)
        {
            if (_requests == 0)
            {
                return Task.CompletedTask;
            }

            _empty ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _empty.Task;
        }
    }

    private bool HasRoom => _requests - _shelved < _requestsMax && _bytes < _bytesMax;

    private void SignalRoom()
    {
        if (_room is not null && HasRoom)
        {
            _room.TrySetResult();
            _room = null;
        }
    }
}
