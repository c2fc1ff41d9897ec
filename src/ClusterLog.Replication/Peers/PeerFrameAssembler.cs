using System.Buffers;
using System.Buffers.Binary;
using ClusterLog.Protocol.Frames;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// Cuts what comes from a peer into frames. A frame that carries payloads is copied, as it comes, into one piece of memory
/// of its own, of which the payloads become slices: the one copy on the way in. For appends it is of the broker's memory for
/// payloads. A small frame is given as a slice of the input, to be decoded on the spot. One per connection; not thread safe.
/// </summary>
internal sealed class PeerFrameAssembler
{
    // Array header and type, one byte each: every frame has both.
    private const int HeadBytes = 2;

    // Frames up to this length wait in the input until they are whole.
    private const int InPlaceBytesMax = 4096;

    private readonly int _frameBytesMax;
    private readonly PayloadMemory? _payloads;
    private readonly bool _hasChecksums;
    private readonly int _prefixBytes;
    private Memory<byte> _partial;
    private bool _isFilling;
    private int _filled;

    /// <param name="payloads">Where appends come in; null where each gets an array of its own.</param>
    /// <param name="hasChecksums">Lengths have checksums (<see cref="PeerFrameChecksum"/>), which are checked here.</param>
    public PeerFrameAssembler(int frameBytesMax, PayloadMemory? payloads = null, bool hasChecksums = false)
    {
        (_frameBytesMax, _payloads, _hasChecksums) = (frameBytesMax, payloads, hasChecksums);
        _prefixBytes = hasChecksums ? PeerFrameChecksum.PrefixBytes : FrameReader.PrefixBytes;
    }

    /// <summary>Where the rest of a frame belongs that has begun to come; empty between frames.</summary>
    public Memory<byte> Missing => _isFilling ? _partial[_filled..] : default;

    /// <summary>So many bytes were read straight to the start of <see cref="Missing"/>.</summary>
    public void Advance(int bytes) => _filled += bytes;

    /// <summary>
    /// Takes the next frame, or as much of it as there is, off the buffer. A frame that is a slice of the buffer is gone
    /// when the input advances; the others live as long as somebody refers to them.
    /// </summary>
    public FrameStatus TryTake(ref ReadOnlySequence<byte> buffer, out ReadOnlySequence<byte> frame)
    {
        if (_isFilling)
        {
            return Fill(ref buffer, out frame);
        }

        frame = default;
        if (buffer.Length < _prefixBytes + HeadBytes)
        {
            return FrameStatus.NeedMoreData;
        }

        Span<byte> head = stackalloc byte[_prefixBytes + HeadBytes];
        buffer.Slice(0, head.Length).CopyTo(head);
        var (length, type) = (BinaryPrimitives.ReadUInt32LittleEndian(head), (PeerFrameType)head[^1]);
        if (length < HeadBytes || (_hasChecksums && !PeerFrameChecksum.IsPrefix(head)))
        {
            return FrameStatus.Malformed;
        }

        if (length > _frameBytesMax)
        {
            return FrameStatus.TooLarge;
        }

        // Short appends carry no batch: most only tell how far the leader has committed.
        var inPlace = type == PeerFrameType.AppendRequest
            ? length < RaftMessageReader.SlicedBytesMin
            : type is not (PeerFrameType.InstallSnapshot or PeerFrameType.SnapshotPart or PeerFrameType.FramePart
                or PeerFrameType.Request or PeerFrameType.Response);
        if (inPlace && buffer.Length - _prefixBytes >= length)
        {
            frame = buffer.Slice(_prefixBytes, length);
            buffer = buffer.Slice(frame.End);
            return FrameStatus.Complete;
        }

        if (inPlace && length <= (type == PeerFrameType.Bundle ? PeerBundle.BytesMax : InPlaceBytesMax))
        {
            return FrameStatus.NeedMoreData;
        }

        _partial = type is PeerFrameType.AppendRequest or PeerFrameType.FramePart && _payloads is not null
            ? _payloads.Rent((int)length, isForFollower: true)
            : GC.AllocateUninitializedArray<byte>((int)length);
        (_isFilling, _filled) = (true, 0);
        buffer = buffer.Slice(_prefixBytes);
        return Fill(ref buffer, out frame);
    }

    /// <summary>Gives a message of a bundle the memory that it would have had as a frame of its own.</summary>
    public ReadOnlySequence<byte> Detach(in ReadOnlySequence<byte> message, PeerFrameType type)
    {
        if (type != PeerFrameType.AppendRequest || message.Length < RaftMessageReader.SlicedBytesMin)
        {
            return message;
        }

        var own = _payloads?.Rent((int)message.Length, isForFollower: true) ?? new byte[message.Length];
        message.CopyTo(own.Span);
        return new(own);
    }

    private FrameStatus Fill(ref ReadOnlySequence<byte> buffer, out ReadOnlySequence<byte> frame)
    {
        var missing = _partial.Length - _filled;
        var taken = (int)Math.Min(missing, buffer.Length);
        buffer.Slice(0, taken).CopyTo(_partial.Span[_filled..]);
        buffer = buffer.Slice(taken);
        _filled += taken;
        if (taken < missing)
        {
            frame = default;
            return FrameStatus.NeedMoreData;
        }

        frame = new ReadOnlySequence<byte>(_partial);
        (_partial, _isFilling) = (default, false);
        return FrameStatus.Complete;
    }
}
