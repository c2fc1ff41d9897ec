using ClusterLog.Raft;
using ClusterLog.Replication.Peers.Flow;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// Decides what leaves next for one peer. Heartbeats, votes, answers and small calls leave at once. Entries, snapshots
/// and large calls wait for the link's window, and share it fairly. It does no I/O and reads no clock: times are in
/// microseconds. One loop drives it: <see cref="Collect"/>, write <see cref="Ready"/>, <see cref="OnWritten"/>.
/// </summary>
internal sealed class LinkSender : IDisposable
{
    /// <summary>The lowest value that a peer's Limits.PeerFrameBytesMax can have.</summary>
    private const int WholeBytesMax = (1 << 20) + (64 << 10);

    /// <summary>What is collected for one write, after which urgent frames are looked for again.</summary>
    private const int WriteBytesMax = 1 << 20;

    private const int SmallBytesMax = 4 << 10;

    /// <summary>From this round trip on, waiting for an answer costs more than the messages that it saves.</summary>
    private const long LongRoundTrip = 5_000;

    private readonly PeerOutbound _outbound;
    private readonly long _wholeBytesMax;
    private readonly LinkWindow _window = new();
    private readonly FairQueue _waiting;
    private readonly List<OutboundFrame> _taken = [];
    private readonly List<FrameParts> _split = [];
    private long _readyBytes;
    private long _readyWeight;
    private volatile bool _isBlocked;

    /// <param name="peerLevel">The peer's highest feature level.</param>
    /// <param name="frameBytesMax">The largest frame that this broker may send.</param>
    public LinkSender(PeerOutbound outbound, int peerLevel, int frameBytesMax)
    {
        _outbound = outbound;
        _wholeBytesMax = Math.Min(WholeBytesMax, frameBytesMax);
        _waiting = new FairQueue(peerLevel, _split.Add);
    }

    /// <summary>The frames to write, in order.</summary>
    public OutboundFrames Ready { get; } = new();

    /// <summary>Whether data waits for the window. Any thread.</summary>
    public bool IsBlocked => _isBlocked;

    /// <summary>Whether <see cref="Collect"/> has more even if nothing is added.</summary>
    public bool HasMore => !_waiting.IsEmpty && !_isBlocked;

    /// <summary>Any thread.</summary>
    public TimeSpan RoundTrip => TimeSpan.FromMicroseconds(_window.RoundTrip);

    /// <summary>Any thread.</summary>
    public long BytesPerSecond => _window.BytesPerSecond;

    /// <summary>Takes what was added to the outbound queue, and fills <see cref="Ready"/>.</summary>
    public void Collect(long now)
    {
        _waiting.WholeBytesMax = Math.Min(_wholeBytesMax, _window.BurstBytes);
        _outbound.Take(_taken);
        foreach (var frame in _taken)
        {
            Sort(frame, now);
        }

        _taken.Clear();
        while (!_waiting.IsEmpty && _window.HasRoom(now) && _readyBytes < WriteBytesMax)
        {
            Emit(_waiting.Take(), now);
        }

        _isBlocked = !_waiting.IsEmpty && !_window.HasRoom(now);
    }

    /// <summary>Everything in <see cref="Ready"/> has been written, or never will be.</summary>
    public void OnWritten()
    {
        Ready.Clear();
        foreach (var parts in _split)
        {
            _readyWeight += _outbound.Room.WeightOf(parts.Frame.SizeBytes);
            parts.Dispose();
        }

        _split.Clear();
        _outbound.Room.Release(_readyWeight);
        (_readyBytes, _readyWeight) = (0, 0);
    }

    public void Dispose()
    {
        OnWritten();
        _waiting.Dispose();
    }

    private static bool IsUrgent(in OutboundFrame frame) => frame.Content switch
    {
        AppendRequest or InstallSnapshotRequest => false,
        PeerRequest or PeerResponse => frame.SizeBytes <= SmallBytesMax,
        _ => true,
    };

    private void Sort(in OutboundFrame frame, long now)
    {
        if (frame.Content is ReceivedEcho received)
        {
            _readyWeight += frame.SizeBytes;
            _window.OnEcho(received.Echo, received.At);
            _outbound.Room.FollowRate(_window.BytesPerSecond);
            _outbound.Room.IsLong = _window.RoundTrip >= LongRoundTrip;
            MarkIfDue(now);
        }
        else if (frame.Content is PeerPing)
        {
            // Every ping is a mark, so an idle link is measured too.
            _readyWeight += frame.SizeBytes;
            Mark(now);
        }
        else if (IsUrgent(frame) || CanPass(frame, now))
        {
            Emit(frame, now);
        }
        else
        {
            _waiting.Add(frame);
        }
    }

    /// <summary>Frames skip the fair queue on a link that keeps up, and a few small ones also on a full link.</summary>
    private bool CanPass(in OutboundFrame frame, long now)
    {
        if (_waiting.MustSplit(frame))
        {
            return false;
        }

        return (_waiting.IsEmpty && _window.HasRoom(now) && _readyBytes < WriteBytesMax)
            || (frame.SizeBytes <= SmallBytesMax && !_waiting.HasLineOf(frame) && _window.TryOvertake(frame.SizeBytes));
    }

    private void Emit(in OutboundFrame frame, long now)
    {
        Ready.Add(frame);
        _readyBytes += frame.SizeBytes;
        _readyWeight += frame.IsCounted ? _outbound.Room.WeightOf(frame.SizeBytes) : 0;
        _window.OnSent(frame.SizeBytes);
        MarkIfDue(now);
    }

    private void MarkIfDue(long now)
    {
        if (_window.IsMarkDue)
        {
            Mark(now);
        }
    }

    private void Mark(long now) =>
        Ready.Add(new(default, new PeerPing(_window.Mark(now)), PeerFrameWriter.FixedBytesMax));
}

/// <summary>An echo on its way from the loop that receives to the loop that sends.</summary>
/// <param name="At">When it arrived, in microseconds.</param>
internal sealed record ReceivedEcho(PeerEcho Echo, long At);
