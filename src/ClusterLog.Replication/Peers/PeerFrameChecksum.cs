using System.Buffers;
using System.Buffers.Binary;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Frames;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// The checksums of a frame between brokers, CRC32C, little-endian: one behind its length, of that, since a wrong one would have
/// the reader wait for what never comes; and one at its end, of all before it but the prefix. The length counts only the latter.
/// TCP's own is weak, and is made anew by every machine on the way: a bit that flips in one of these would be taken for a
/// term, a vote or a record, and be on disk with a good checksum from then on.
/// </summary>
internal static class PeerFrameChecksum
{
    public const int Bytes = sizeof(uint);

    /// <summary>The bytes of a frame's length and its checksum.</summary>
    public const int PrefixBytes = FrameReader.PrefixBytes + Bytes;

    /// <summary>Writes what stands before a frame of this length.</summary>
    public static void WritePrefix(IBufferWriter<byte> output, long length)
    {
        var prefix = output.GetSpan(PrefixBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(prefix, checked((uint)length));
        BinaryPrimitives.WriteUInt32LittleEndian(prefix[FrameReader.PrefixBytes..], Crc32C.Compute(prefix[..FrameReader.PrefixBytes]));
        output.Advance(PrefixBytes);
    }

    /// <summary>Whether the length at the start of this prefix is the one that was sent.</summary>
    public static bool IsPrefix(ReadOnlySpan<byte> prefix) =>
        BinaryPrimitives.ReadUInt32LittleEndian(prefix[FrameReader.PrefixBytes..])
        == Crc32C.Compute(prefix[..FrameReader.PrefixBytes]);

    /// <summary>Takes the checksum off a frame; false where it does not fit what is before it.</summary>
    public static bool TryTakeOff(ref ReadOnlySequence<byte> frame)
    {
        if (frame.Length <= Bytes)
        {
            return false;
        }

        Span<byte> expected = stackalloc byte[Bytes];
        frame.Slice(frame.Length - Bytes).CopyTo(expected);
        frame = frame.Slice(0, frame.Length - Bytes);
        uint found = 0;
        foreach (var segment in frame)
        {
            found = Crc32C.Append(found, segment.Span);
        }

        return found == BinaryPrimitives.ReadUInt32LittleEndian(expected);
    }
}
