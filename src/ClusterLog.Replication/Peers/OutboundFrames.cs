namespace ClusterLog.Replication.Peers;

/// <summary>
/// Frames in the order in which they leave. It holds a share of each of their payloads until it is cleared, and then
/// gives their messages back too. One thread at a time.
/// </summary>
internal sealed class OutboundFrames
{
    private readonly List<OutboundFrame> _frames = [];

    public int Count => _frames.Count;

    public OutboundFrame this[int position] => _frames[position];

    /// <summary>Takes over a frame whose payloads are retained.</summary>
    public void Add(in OutboundFrame frame) => _frames.Add(frame);

    /// <summary>Lets go of all frames, written or not.</summary>
    public void Clear()
    {
        foreach (var frame in _frames)
        {
            frame.Release();
        }

        _frames.Clear();
    }
}
