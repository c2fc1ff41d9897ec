using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Compression;
using ClusterLog.Protocol.Frames;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Replication.Peers;

/// <summary>Another frame, compressed with zstd for its way between two brokers.</summary>
/// <param name="Type">That of the frame inside.</param>
/// <param name="Length">The bytes of the frame inside.</param>
/// <param name="Block">Valid only while its frame is written or handled.</param>
internal sealed record CompressedFrame(PeerFrameType Type, int Length, ReadOnlySequence<byte> Block)
{
    private const int LengthMin = 256;
    private const int LengthMax = 2 << 20;

    /// <summary>
    /// Null unless the frame carries records and shrinks by an eighth, which compressed batches do not.
    /// </summary>
    /// <param name="scratch">Holds the result until it is used again.</param>
    public static CompressedFrame? TryCreate(FrameBuffer frame, ArrayBufferWriter<byte> scratch)
    {
        if (frame.Length is < LengthMin or > LengthMax)
        {
            return null;
        }

        scratch.ResetWrittenCount();
        frame.CopyTo(scratch);
        var plain = scratch.WrittenSpan;
        var type = (PeerFrameType)plain[1];
        var block = scratch.GetMemory(plain.Length)[..(plain.Length - (plain.Length / 8))];
        return IsCompressible(type)
            && RecordCompression.TryCompress(CompressionType.Zstd, plain, block.Span, out var size)
            ? new(type, plain.Length, new(block[..size]))
            : null;
    }

    /// <summary>The frame inside, in the memory that it would have had by itself; empty if this is invalid.</summary>
    /// <param name="payloads">The memory for appends; null if each gets an array.</param>
    public ReadOnlyMemory<byte> Expand(PayloadMemory? payloads)
    {
        if (!IsCompressible(Type) || Length is < LengthMin or > LengthMax)
        {
            return default;
        }

        var frame = Type is PeerFrameType.AppendRequest or PeerFrameType.FramePart && payloads is not null
            ? payloads.Rent(Length, isForFollower: true)
            : GC.AllocateUninitializedArray<byte>(Length);
        var block = Block.IsSingleSegment ? Block.FirstSpan : Block.ToArray();

        // The first byte must be the header of a short array, so that the second is the type.
        if (RecordCompression.TryDecompress(CompressionType.Zstd, block, frame.Span)
            && frame.Span is [>= 0x90 and <= 0x9F, var type, ..] && (PeerFrameType)type == Type)
        {
            return frame;
        }

        PayloadSlice.Discard(frame);
        return default;
    }

    // Calls are left out: they can hold secrets beside text that a client chooses.
    private static bool IsCompressible(PeerFrameType type) => type is PeerFrameType.AppendRequest
        or PeerFrameType.Bundle or PeerFrameType.FramePart or PeerFrameType.SnapshotPart;
}
