namespace ClusterLog.Replication.Peers;

/// <summary>
/// Frames in the order in which they leave, and a share of the payload of each of their entries, from when a frame is added
/// until it is let go of. Then its message is given back too. One thread at a time.
/// </summary>
internal sealed class OutboundFrames
{
    private readonly List<OutboundFrame> _frames = [];

    // The frames before this one have given their shares back. It only rises, so that none does so twice.
    private int _firstHeld;

    public int Count => _frames.Count;

    public OutboundFrame this[int position] => _frames[position];

    /// <summary>Takes over a frame whose payloads are retained.</summary>
    public void Add(in OutboundFrame frame) => _frames.Add(frame);

    /// <summary>Nobody needs the frames before a position any more. To repeat it does nothing.</summary>
    public void LetGoBefore(int position)
    {
        while (_firstHeld < position)
        {
            _frames[_firstHeld++].Release();
        }
    }

    /// <summary>Lets go of all frames, written or not.</summary>
    public void Clear()
    {
        LetGoBefore(Count);
        _frames.Clear();
        _firstHeld = 0;
    }
}
