using ClusterLog.Client.Connections;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Counts the bytes of batches that are not yet settled against their limit. The last quarter is reserved for partitions that hold
/// no more than their share, so that stalled partitions cannot take it all. The shares add up to half of the reserve. Thread safe.
/// </summary>
internal sealed class BufferBudget
{
    private readonly long _bytesMax;
    private long _used;
    private int _partitions;

    // The size of a request that was within its share and did not fit. Until it fits, no partition grows beyond its share.
    private long _starvedBytes;

    public BufferBudget(long bytesMax)
    {
        _bytesMax = bytesMax;
    }

    /// <summary>The bytes in use.</summary>
    public long Used => Interlocked.Read(ref _used);

    /// <summary>The most bytes to reserve ahead of need, so that every partition can have a batch at once.</summary>
    public long ReserveBytesMax => _bytesMax / 2 / Math.Max(1, Volatile.Read(ref _partitions));

    /// <summary>Set whenever bytes are given back.</summary>
    public AsyncSignal Released { get; } = new();

    /// <summary>One more partition shares the budget.</summary>
    public void AddPartition() => Interlocked.Increment(ref _partitions);

    /// <summary>
    /// Takes bytes if there is room. Someone who is alone gets any number, else a record that is larger than the limit
    /// with its overhead would wait for ever.
    /// </summary>
    /// <param name="bytes">The bytes to take.</param>
    /// <param name="heldBytes">The bytes that the caller's partition holds already.</param>
    public bool TryReserve(long bytes, long heldBytes)
    {
        var isWithinShare = heldBytes <= _bytesMax / 8 / Volatile.Read(ref _partitions);
        var starvedBytes = Volatile.Read(ref _starvedBytes);
        var limit = isWithinShare ? _bytesMax : starvedBytes > 0 ? 0 : _bytesMax - (_bytesMax / 4);
        var used = Interlocked.Add(ref _used, bytes);
        if (used <= limit || used == bytes)
        {
            if (starvedBytes > 0 && (used - bytes + starvedBytes <= _bytesMax || used == bytes))
            {
                Volatile.Write(ref _starvedBytes, 0);
            }

            return true;
        }

        if (isWithinShare && bytes > starvedBytes)
        {
            Volatile.Write(ref _starvedBytes, bytes);
        }

        Interlocked.Add(ref _used, -bytes);
        return false;
    }

    /// <summary>Takes bytes even beyond the limit, for records that are in the buffer already.</summary>
    public void Reserve(long bytes) => Interlocked.Add(ref _used, bytes);

    /// <summary>Gives bytes back.</summary>
    public void Release(long bytes)
    {
        Interlocked.Add(ref _used, -bytes);
        Released.Set();
    }
}
