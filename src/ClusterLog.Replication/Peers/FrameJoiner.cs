using ClusterLog.Protocol.Threads;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Replication.Peers;

/// <summary>Joins what a peer's <see cref="FrameParts"/> sends. One per connection; not thread safe.</summary>
/// <param name="payloads">The memory for appends; null if each gets an array.</param>
internal sealed class FrameJoiner(PayloadMemory? payloads)
{
    /// <summary>
    /// The highest value of Limits.PeerFrameBytesMax. A follower must take what its leader has stored, whatever its
    /// own limits are.
    /// </summary>
    public const int FrameBytesMax = 256 << 20;

    private Memory<byte> _frame;
    private int _filled;

    /// <summary>Whether parts of a frame are missing.</summary>
    public bool IsJoining => _filled > 0;

    /// <summary>Copies a part. Returns why the connection must end, or null.</summary>
    /// <param name="whole">The frame after its last part, else empty.</param>
    public string? Add(FramePart part, out ReadOnlyMemory<byte> whole)
    {
        whole = default;
        if (_frame.IsEmpty
            && part is { Position: 0, TotalBytes: > 0 and <= FrameBytesMax, Bytes.Span: [_, var type, ..] })
        {
            PoolHeadroom.Raise();

            // Only appends give their memory back when they are done with it.
            _frame = (PeerFrameType)type == PeerFrameType.AppendRequest && payloads is not null
                ? payloads.Rent(part.TotalBytes, isForFollower: true)
                : GC.AllocateUninitializedArray<byte>(part.TotalBytes);
        }

        if (_frame.IsEmpty || part.TotalBytes != _frame.Length || part.Position != _filled
            || !part.Bytes.TryCopyTo(_frame[_filled..]))
        {
            return $"the peer sent {part.Bytes.Length} bytes at position {part.Position} of a frame of "
                + $"{part.TotalBytes} bytes; expected position {_filled} of {_frame.Length}";
        }

        _filled += part.Bytes.Length;
        if (_filled == _frame.Length)
        {
            (whole, _frame, _filled) = (_frame, default, 0);
        }

        return null;
    }

    /// <summary>Frees a frame that will never be whole.</summary>
    public void Abandon()
    {
        PayloadSlice.Discard(_frame);
        (_frame, _filled) = (default, 0);
    }
}
