namespace ClusterLog.Replication.Peers.Flow;

/// <summary>
/// Counts the bytes that wait for one connection, and admits the entries of all Raft groups to it. Entries that find no
/// room stay in their log, and their groups take turns. Thread safe.
/// </summary>
/// <param name="bytesMax">The send queue's limit. Admission stays well below it, so nothing is dropped.</param>
internal sealed class LinkRoom(long bytesMax)
{
    /// <summary>Beside bulk data, a group may have this part of the free reserve in flight.</summary>
    private const int ReserveShares = 128;

    private const double BulkSeconds = 0.6;

    private readonly Lock _lock = new();
    private readonly Queue<(long Bytes, Action Turn)> _waiting = new();
    private long _bytes;
    private long _extraBytes;
    private int _waitingCount;
    private volatile bool _isClosed;
    private volatile bool _isLong;

    /// <summary>The bytes that wait, are being written, or are reserved for a turn.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Above this, only groups with little in flight may add entries. A fast link gets more.</summary>
    public long BulkBytesMax { get; } = Math.Max(1, bytesMax / 8);

    /// <summary>Whether the connection has ended.</summary>
    public bool IsClosed => _isClosed;

    /// <inheritdoc cref="Raft.ILinks.IsLong"/>
    public bool IsLong
    {
        get => _isLong;
        set => _isLong = value;
    }

    private long BytesBeyondExtra => Bytes - Volatile.Read(ref _extraBytes);

    /// <summary>
    /// Lets a fast link queue up to half of the limit. Entries that wait in the log instead soon leave memory, and
    /// reading them again costs more than sending them.
    /// </summary>
    public void FollowRate(long bytesPerSecond)
    {
        var extraBytes = (long)(bytesPerSecond * BulkSeconds) - BulkBytesMax;
        Volatile.Write(ref _extraBytes, Math.Clamp(extraBytes, 0, 3 * (bytesMax / 8)));
    }

    /// <inheritdoc cref="Raft.ILinks.HasRoom"/>
    public bool Admits(long unsentBytes, long inflightBytes)
    {
        var bytes = BytesBeyondExtra + unsentBytes;
        return bytes < BulkBytesMax || inflightBytes <= ((bytesMax / 2) - bytes) / ReserveShares;
    }

    /// <summary>Counts a frame, unless that would exceed the bound and an extra allowance.</summary>
    public bool TryAdd(long frameBytes, long extraBytes)
    {
        var weight = WeightOf(frameBytes);
        for (var used = Bytes; used + weight <= bytesMax + extraBytes; used = Bytes)
        {
            if (Interlocked.CompareExchange(ref _bytes, used + weight, used) == used)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>What a frame counts as. One huge record or snapshot must not shut out the other groups.</summary>
    public long WeightOf(long frameBytes) => Math.Min(frameBytes, Math.Max(BulkBytesMax, 4 << 10));

    /// <summary>Reserves bytes in turn, and then calls back. The caller must release them.</summary>
    /// <param name="turn">Must not block. Also called when the connection ends.</param>
    public void Reserve(long bytes, Action turn)
    {
        lock (_lock)
        {
            _waiting.Enqueue((bytes, turn));

            // A full fence: either Release sees the waiter, or GiveTurns sees the room.
            Interlocked.Increment(ref _waitingCount);
        }

        GiveTurns();
    }

    public void Release(long bytes)
    {
        Interlocked.Add(ref _bytes, -bytes);
        if (Volatile.Read(ref _waitingCount) > 0)
        {
            GiveTurns();
        }
    }

    public void Close()
    {
        _isClosed = true;
        GiveTurns();
    }

    private void GiveTurns()
    {
        while (TakeTurn() is { } turn)
        {
            turn();
        }
    }

    private Action? TakeTurn()
    {
        lock (_lock)
        {
            if ((BytesBeyondExtra >= BulkBytesMax && !_isClosed) || !_waiting.TryDequeue(out var next))
            {
                return null;
            }

            Interlocked.Decrement(ref _waitingCount);
            Interlocked.Add(ref _bytes, next.Bytes);
            return next.Turn;
        }
    }
}
