using System.Diagnostics.CodeAnalysis;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Raft;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// Sends large frames to one peer as <see cref="FramePart"/>s, a few at a time, so that heartbeats, votes and other
/// groups' appends pass between them. A group's later appends stay behind its large one, since the follower would
/// reject them. Groups take turns. Thread safe.
/// </summary>
/// <param name="bytesMax">While so much waits, further frames are refused.</param>
internal sealed class FrameSplitter(PeerOutbound outbound, long bytesMax) : IDisposable
{
    /// <summary>The most that another frame waits behind.</summary>
    public const int PartBytes = 256 << 10;

    /// <summary>The lowest value that a peer's Limits.PeerFrameBytesMax can have.</summary>
    private const int WholeBytesMax = (1 << 20) + (64 << 10);

    private readonly Lock _lock = new();
    private readonly Dictionary<(GroupId, bool), Queue<OutboundFrame>> _lines = [];
    private readonly Queue<(GroupId, bool)> _turns = new();
    private readonly PeerFrameWriter _writer = new();

    // The first frame of the first line, encoded. It refers to the payloads of that frame.
    private readonly FrameBuffer _encoded = new();
    private readonly Queue<FramePart> _parts = new();
    private long _bytes;
    private bool _isDisposed;

    /// <summary>The bytes that wait or are being written.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether a frame has to go through <see cref="TryAdd"/>.</summary>
    public bool Takes(GroupId group, object content, long size)
    {
        if (IsLarge(content, size))
        {
            return true;
        }

        if (Bytes == 0 || content is not AppendRequest)
        {
            return false;
        }

        lock (_lock)
        {
            return _lines.ContainsKey((group, true));
        }
    }

    /// <summary>Adds a frame; false if there is no room. The caller wakes the send loop.</summary>
    public bool TryAdd(in OutboundFrame frame)
    {
        lock (_lock)
        {
            var key = (frame.Group, frame.Content is AppendRequest);
            var isLarge = IsLarge(frame.Content, frame.SizeBytes);
            var line = _lines.GetValueOrDefault(key);
            if (isLarge && line is not null && Repeats(line, frame))
            {
                return true;
            }

            // Small frames have a reserve: to drop one would make the leader send its large ones again.
            if (_isDisposed || _bytes >= (isLarge ? bytesMax : 2 * bytesMax))
            {
                return false;
            }

            frame.Retain();
            if (line is null)
            {
                _lines.Add(key, line = new());
                _turns.Enqueue(key);
            }

            line.Enqueue(frame);
            _bytes += frame.SizeBytes;
            return true;
        }
    }

    /// <summary>Queues the next parts. Called by the send loop when it has written all that it has taken.</summary>
    public void QueueNext()
    {
        if (Bytes == 0)
        {
            return;
        }

        lock (_lock)
        {
            if (_parts.Count == 0 && _encoded.Length > 0)
            {
                FinishFrame();
            }

            if (_parts.Count == 0 && TryPeek(out var line))
            {
                Split(line.Peek());
            }

            for (var queued = 0; queued < PartBytes && _parts.TryPeek(out var part); queued += part.Bytes.Length)
            {
                if (!outbound.TryAdd(new(default, part, PeerFrameWriter.SizeBound(part)), isControl: true))
                {
                    break;
                }

                _parts.Dequeue();
            }
        }

        outbound.Flush();
    }

    /// <summary>Drops what waits. The send loop must have ended. May be repeated.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var frame in _lines.Values.SelectMany(static line => line))
            {
                frame.Release();
            }

            _lines.Clear();
            _turns.Clear();
            _parts.Clear();
            _encoded.Dispose();
            _writer.Dispose();
            (_bytes, _isDisposed) = (0, true);
        }
    }

    private static bool IsLarge(object content, long size) => size > WholeBytesMax && content switch
    {
        AppendRequest append =>
            append.Entries.Any(static entry => entry.Payload.Length > ProtocolLimits.RecordBytesMax),
        _ => content is PeerRequest or PeerResponse,
    };

    // A leader repeats its probe after each heartbeat, and heartbeats overtake the probe that is still being sent.
    private static bool Repeats(Queue<OutboundFrame> line, in OutboundFrame frame) =>
        frame.Content is AppendRequest append && line.Any(waiting => waiting.Content is AppendRequest earlier
            && (earlier.To, earlier.Term, earlier.PreviousIndex) == (append.To, append.Term, append.PreviousIndex)
            && earlier.Entries.Count >= append.Entries.Count);

    private bool TryPeek([NotNullWhen(true)] out Queue<OutboundFrame>? line)
    {
        line = _turns.TryPeek(out var key) ? _lines[key] : null;
        return line is not null;
    }

    private void Split(in OutboundFrame frame)
    {
        var total = (int)_writer.Write(_encoded, frame.Group, frame.Content) - FrameReader.PrefixBytes;
        var position = 0;
        foreach (var piece in _encoded.Split(PartBytes))
        {
            var bytes = position == 0 ? piece[FrameReader.PrefixBytes..] : piece;
            _parts.Enqueue(new FramePart(total, position, bytes));
            position += bytes.Length;
        }
    }

    private void FinishFrame()
    {
        _encoded.Reset();
        _writer.Reset();
        var line = _lines[_turns.Peek()];
        var sent = line.Dequeue();
        sent.Release();
        _bytes -= sent.SizeBytes;
        if (!line.TryPeek(out var next))
        {
            _lines.Remove(_turns.Dequeue());
        }
        else if (IsLarge(next.Content, next.SizeBytes))
        {
            _turns.Enqueue(_turns.Dequeue());
        }
    }
}
