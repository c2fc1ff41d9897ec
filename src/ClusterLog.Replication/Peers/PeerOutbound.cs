using System.Collections.Concurrent;
using ClusterLog.Protocol.Threads;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers.Flow;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// What waits to be sent to one peer: many threads add, one loop takes. Adding never waits; it is refused
/// when the bytes that wait or are being written meet the bound. Messages are kept by reference and encoded by the
/// loop, so a shard's turn pays for an addition to a queue and the payloads are copied once.
/// </summary>
internal sealed class PeerOutbound
{
    /// <summary>Up to so much is encoded and sent by the thread that has let it go.</summary>
    private const long FollowUpBytesMax = 64 << 10;

    // Keeps Close from dropping frames between those that the loop takes. Adding takes no lock.
    private readonly Lock _lock = new();
    private readonly long _controlBytesMax;
    private readonly LoopSignal _news = new();
    private readonly ConcurrentQueue<OutboundFrame> _waiting = new();
    private bool _hasUnflushed;
    private bool _isClosed;

    public PeerOutbound(long bytesMax, long controlBytesMax)
    {
        Room = new LinkRoom(bytesMax);
        _controlBytesMax = controlBytesMax;
    }

    /// <summary>Counts the frames until they are written.</summary>
    public LinkRoom Room { get; }

    /// <summary>Whether nothing is taken or given any more.</summary>
    public bool IsClosed => Volatile.Read(ref _isClosed);

    /// <summary>Adds a frame; false when it is closed or there is no room, which is larger for control frames.</summary>
    public bool TryAdd(in OutboundFrame frame, bool isControl)
    {
        if (IsClosed || !Room.TryAdd(frame.SizeBytes, isControl ? _controlBytesMax : 0))
        {
            return false;
        }

        try
        {
            frame.Retain();
        }
        catch (Exception)
        {
            // A broken invariant stops one replica. The others keep the connection's whole capacity.
            Room.Release(Room.WeightOf(frame.SizeBytes));
            throw;
        }

        _waiting.Enqueue(frame);

        // A full fence: either Close finds the frame, or this finds the queue closed.
        Interlocked.Exchange(ref _hasUnflushed, true);
        if (IsClosed)
        {
            Close();
        }

        return true;
    }

    /// <summary>Lets the loop take what was added so far. Costs one read when there is nothing.</summary>
    public void Flush()
    {
        if (Volatile.Read(ref _hasUnflushed) && Interlocked.Exchange(ref _hasUnflushed, false))
        {
            if (Room.Bytes > FollowUpBytesMax)
            {
                _news.Give();
            }
            else
            {
                FollowUps.AddWriter(_news);
            }
        }
    }

    /// <summary>Completes when there may be something to take, or it is closed. For one loop.</summary>
    public ValueTask WaitAsync() => _news.WaitAsync();

    /// <summary>Moves all waiting frames to the list.</summary>
    public void Take(List<OutboundFrame> frames)
    {
        lock (_lock)
        {
            Interlocked.Exchange(ref _hasUnflushed, false);
            while (!_isClosed && _waiting.TryDequeue(out var frame))
            {
                frames.Add(frame);
            }
        }
    }

    /// <summary>Refuses what comes from now on, and ends the loop.</summary>
    public void Close()
    {
        lock (_lock)
        {
            Interlocked.Exchange(ref _isClosed, true);
            while (_waiting.TryDequeue(out var frame))
            {
                frame.Release();
            }
        }

        Room.Close();
        _news.Give();
    }
}
