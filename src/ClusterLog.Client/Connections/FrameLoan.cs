namespace ClusterLog.Client.Connections;

/// <summary>
/// Keeps response frames out of the pool, so that records can refer to them instead of to copies. Copies of a large
/// read would survive two collections and fragment the oldest GC generation. Thread safe.
/// </summary>
internal sealed class FrameLoan : IDisposable
{
    private readonly List<ReadOnlyMemory<byte>> _frames = [];

    /// <summary>Takes over the frame that this is a part of.</summary>
    public void Add(ReadOnlyMemory<byte> part)
    {
        lock (_frames)
        {
            _frames.Add(part);
        }
    }

    /// <summary>Hands its frames to a loan that lasts longer.</summary>
    public void MoveTo(FrameLoan other)
    {
        lock (_frames)
        {
            _frames.ForEach(other.Add);
            _frames.Clear();
        }
    }

    /// <summary>The records' keys, values and headers must not be read afterwards.</summary>
    public void Dispose()
    {
        lock (_frames)
        {
            _frames.ForEach(FrameMemory.Return);
            _frames.Clear();
        }
    }
}
