using ClusterLog.Raft;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// Sends the snapshots that exceed a frame to one peer: their state as <see cref="SnapshotPart"/>s, then the request
/// with an empty state. One part is queued at a time, so other groups' messages pass between them. Thread safe.
/// </summary>
internal sealed class SnapshotSplitter(PeerOutbound outbound, int frameBytesMax)
{
    private readonly int _partBytes = Math.Min(1 << 20, frameBytesMax / 2);
    private readonly Lock _lock = new();
    private readonly Queue<(GroupId Group, InstallSnapshotRequest Request)> _waiting = new();
    private int _queuedBytes;

    /// <summary>
    /// Ignored while an earlier snapshot of the group is being sent: Raft repeats it if it is still needed.
    /// </summary>
    public void Add(GroupId group, InstallSnapshotRequest request)
    {
        lock (_lock)
        {
            if (!_waiting.Any(waiting => waiting.Group == group))
            {
                _waiting.Enqueue((group, request));
            }
        }
    }

    /// <summary>
    /// Queues the next frame, if there is one and there is room. Called whenever the send loop has caught up.
    /// </summary>
    public void QueueNext()
    {
        lock (_lock)
        {
            if (!_waiting.TryPeek(out var next))
            {
                return;
            }

            var (group, request) = next;
            var state = request.Snapshot.State;
            var length = Math.Min(_partBytes, state.Length - _queuedBytes);
            object content = length > 0
                ? new SnapshotPart(state.Length, _queuedBytes, state.Slice(_queuedBytes, length))
                : request with { Snapshot = request.Snapshot with { State = default } };
            if (!outbound.TryAdd(new(group, content, PeerFrameWriter.SizeBound(content)), isControl: false))
            {
                return;
            }

            _queuedBytes = length > 0 ? _queuedBytes + length : 0;
            if (length == 0)
            {
                _waiting.Dequeue();
            }
        }

        outbound.Flush();
    }
}
