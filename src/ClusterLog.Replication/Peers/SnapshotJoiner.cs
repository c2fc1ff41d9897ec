using ClusterLog.Raft;

namespace ClusterLog.Replication.Peers;

/// <summary>Joins what a peer's <see cref="FrameParts"/> sends. One per connection; not thread safe.</summary>
internal sealed class SnapshotJoiner
{
    /// <summary>The largest state that one replica can send to another.</summary>
    public const int StateBytesMax = 1 << 30;

    private byte[] _state = [];
    private int _filled;

    /// <summary>Copies a part. Returns why the connection must end, or null.</summary>
    public string? Add(SnapshotPart part)
    {
        if (_state.Length == 0 && part is { Position: 0, TotalBytes: > 0 and <= StateBytesMax })
        {
            _state = GC.AllocateUninitializedArray<byte>(part.TotalBytes);
        }

        if (part.TotalBytes != _state.Length || part.Position != _filled
            || !part.Bytes.TryCopyTo(_state.AsMemory(_filled)))
        {
            return $"the peer sent {part.Bytes.Length} bytes at position {part.Position} of a snapshot of "
                + $"{part.TotalBytes} bytes; expected position {_filled} of {_state.Length}";
        }

        _filled += part.Bytes.Length;
        return null;
    }

    /// <summary>
    /// Gives the joined state to the request that follows its parts. Other requests stay as they are.
    /// </summary>
    public InstallSnapshotRequest Complete(InstallSnapshotRequest request)
    {
        if (!request.Snapshot.State.IsEmpty || _filled < _state.Length)
        {
            return request;
        }

        var snapshot = request.Snapshot with { State = _state };
        (_state, _filled) = ([], 0);
        return request with { Snapshot = snapshot };
    }
}
