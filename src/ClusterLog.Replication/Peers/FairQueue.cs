using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// The frames that wait for a link's window. Each group has a line, since a follower rejects appends out of order. The
/// lines share the link equally by bytes (self-clocked fair queueing), so a small write passes a bulk load. Owns the
/// frames that it is given. Not thread safe.
/// </summary>
/// <param name="peerLevel">The peer's highest feature level, which tells what it can join.</param>
/// <param name="onSplit">Gets a frame whose last part has been taken, to dispose it once that is written.</param>
internal sealed class FairQueue(int peerLevel, Action<FrameParts> onSplit) : IDisposable
{
    private const int PartBytesMin = 4 << 10;
    private const int PartBytesMax = 256 << 10;

    private readonly Dictionary<(GroupId Group, bool IsRaft), Line> _lines = [];

    // By the virtual time at which each line's next frame would have left if all lines sent at once.
    private readonly PriorityQueue<Line, long> _turns = new();

    // The peer joins one frame and one snapshot at a time. The first line of each queue is sending its parts.
    private readonly Queue<Line> _splitFrames = new();
    private readonly Queue<Line> _splitSnapshots = new();
    private long _virtualTime;

    public bool IsEmpty => _lines.Count == 0;

    /// <summary>Larger frames leave in parts.</summary>
    public long WholeBytesMax { get; set; } = long.MaxValue;

    private int PartBytes => (int)Math.Clamp(WholeBytesMax / 2, PartBytesMin, PartBytesMax);

    /// <summary>Whether a peer of this level can get a frame in parts.</summary>
    public static bool CanSplit(int peerLevel, object content, long size) => content switch
    {
        InstallSnapshotRequest => peerLevel >= FeatureLevel.Resilience && size <= SnapshotJoiner.StateBytesMax,
        AppendRequest or PeerRequest or PeerResponse =>
            peerLevel >= FeatureLevel.Compatibility && size <= FrameJoiner.FrameBytesMax,
        _ => false,
    };

    public bool MustSplit(in OutboundFrame frame)
    {
        // A snapshot without a state must not pass the parts of another, whose state the peer would give to it.
        var isLarge = frame.SizeBytes > Math.Max(WholeBytesMax, 2 * PartBytesMin);
        return (isLarge || frame.Content is InstallSnapshotRequest { Snapshot.State.IsEmpty: true })
            && CanSplit(peerLevel, frame.Content, frame.SizeBytes);
    }

    /// <summary>Whether frames wait that this one must stay behind.</summary>
    public bool HasLineOf(in OutboundFrame frame) => _lines.ContainsKey(KeyOf(frame));

    public void Add(in OutboundFrame frame)
    {
        var key = KeyOf(frame);
        if (_lines.TryGetValue(key, out var line))
        {
            line.Frames.Enqueue(frame);
            return;
        }

        line = _lines[key] = new Line(key);
        line.Frames.Enqueue(frame);
        Schedule(line);
    }

    /// <summary>Takes the frame or part whose turn it is. The queue must not be empty.</summary>
    public OutboundFrame Take()
    {
        _turns.TryDequeue(out var line, out _virtualTime);
        while (line!.Parts is null && MustSplit(line.Frames.Peek()))
        {
            // The link has become slower since this frame was scheduled.
            Schedule(line);
            _turns.TryDequeue(out line, out _virtualTime);
        }

        if (line.Parts is not { } parts)
        {
            var whole = line.Frames.Dequeue();
            Schedule(line);
            return whole;
        }

        var part = parts.Next(PartBytes);
        var splitting = SplittingOf(parts.Frame);
        if (!parts.IsDone)
        {
            ScheduleParts(splitting);
            return part;
        }

        line.Parts = null;
        onSplit(parts);
        splitting.Dequeue();
        if (splitting.Count > 0)
        {
            ScheduleParts(splitting);
        }

        Schedule(line);
        return part;
    }

    public void Dispose()
    {
        foreach (var line in _lines.Values)
        {
            line.Parts?.Dispose();
            while (line.Frames.TryDequeue(out var frame))
            {
                frame.Release();
            }
        }

        _lines.Clear();
    }

    private static (GroupId, bool) KeyOf(in OutboundFrame frame) => (frame.Group, frame.Content is RaftMessage);

    private Queue<Line> SplittingOf(in OutboundFrame frame) =>
        frame.Content is InstallSnapshotRequest ? _splitSnapshots : _splitFrames;

    private void Schedule(Line line)
    {
        if (!line.Frames.TryPeek(out var next))
        {
            _lines.Remove(line.Key);
        }
        else if (!MustSplit(next))
        {
            _turns.Enqueue(line, _virtualTime + next.SizeBytes);
        }
        else
        {
            var splitting = SplittingOf(next);
            splitting.Enqueue(line);
            if (splitting.Count == 1)
            {
                ScheduleParts(splitting);
            }
        }
    }

    /// <summary>The line that sends parts also uses the shares of those that wait behind it.</summary>
    private void ScheduleParts(Queue<Line> splitting)
    {
        var line = splitting.Peek();
        line.Parts ??= new FrameParts(line.Frames.Dequeue());
        _turns.Enqueue(line, _virtualTime + 1 + (PartBytes / splitting.Count));
    }

    private sealed class Line((GroupId, bool) key)
    {
        public (GroupId, bool) Key => key;

        public Queue<OutboundFrame> Frames { get; } = new();

        public FrameParts? Parts { get; set; }
    }
}
