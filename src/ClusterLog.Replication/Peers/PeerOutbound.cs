using ClusterLog.Protocol.Threads;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// What waits to be sent to one peer: many threads add, one loop takes all at once. Adding never waits; it is refused
/// when the bytes that wait or are being written meet the bound. Messages are kept by reference and encoded by the
/// loop, so a shard's turn pays for an addition to a list and the payloads are copied once.
/// </summary>
internal sealed class PeerOutbound
{
    /// <summary>Up to so much is encoded and sent by the thread that has let it go.</summary>
    private const long FollowUpBytesMax = 64 << 10;

    private readonly Lock _lock = new();
    private readonly long _bytesMax;
    private readonly long _controlBytesMax;
    private readonly LoopSignal _news = new();
    private OutboundFrames _waiting = new();
    private long _bytes;
    private bool _hasUnflushed;
    private bool _isClosed;

    public PeerOutbound(long bytesMax, long controlBytesMax)
    {
        _bytesMax = bytesMax;
        _controlBytesMax = controlBytesMax;
    }

    /// <summary>The bytes that wait or are being written.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether nothing is taken or given any more.</summary>
    public bool IsClosed => Volatile.Read(ref _isClosed);

    /// <summary>Adds a frame; false when it is closed or there is no room, which is larger for control frames.</summary>
    public bool TryAdd(in OutboundFrame frame, bool isControl)
    {
        lock (_lock)
        {
            var max = isControl ? _bytesMax + _controlBytesMax : _bytesMax;
            if (_isClosed || _bytes + frame.SizeBytes > max)
            {
                return false;
            }

            _waiting.Add(frame);
            _bytes += frame.SizeBytes;
            Volatile.Write(ref _hasUnflushed, true);
            return true;
        }
    }

    /// <summary>Lets the loop take what was added so far. Costs one read when there is nothing.</summary>
    public void Flush()
    {
        if (Volatile.Read(ref _hasUnflushed) && Interlocked.Exchange(ref _hasUnflushed, false))
        {
            if (Bytes > FollowUpBytesMax)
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

    /// <summary>Takes all frames that wait, and leaves the list given in their place.</summary>
    public OutboundFrames Take(OutboundFrames empty)
    {
        lock (_lock)
        {
            var taken = _waiting;
            _waiting = empty;
            _hasUnflushed = false;
            return taken;
        }
    }

    /// <summary>Gives back the room of frames that were written.</summary>
    public void Release(long bytes)
    {
        lock (_lock)
        {
            _bytes -= bytes;
        }
    }

    /// <summary>Refuses what comes from now on, and ends the loop.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            _waiting.Clear();
        }

        _news.Give();
    }
}
