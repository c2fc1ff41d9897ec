using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;

namespace ClusterLog.Storage.Objects;

/// <summary>
/// The layout of a segment object, which holds log entries for tiered storage and backups. Little-endian.
/// <code>
/// object = block* BlockInfo* Footer
/// block  = (EntryHeader payload)*, encrypted as a whole if the footer says so
/// </code>
/// The footer's checksum covers the index, which holds the checksums of the blocks, so it identifies the whole object.
/// </summary>
internal static class SegmentObjectFormat
{
    public const uint Magic = 0x4F53_4C43; // "CLSO"
    public const ushort Version = 1;
    public const int EntryHeaderBytes = 41;
    public const int BlockInfoBytes = 32;
    public const int FooterBytes = 16;

    /// <summary>The largest block, unless it has a single entry.</summary>
    public const int BlockBytes = 1 << 20;

    /// <summary>Bounds what a reader allocates for a block or an index.</summary>
    public const int AllocationBytesMax = 256 << 20;

    /// <summary>Binds an encrypted block to its object and position.</summary>
    public static byte[] CipherContext(string key, long position)
    {
        byte[] context = [.. new byte[sizeof(long)], .. Encoding.UTF8.GetBytes(key)];
        BinaryPrimitives.WriteInt64LittleEndian(context, position);
        return context;
    }

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    public readonly record struct EntryHeader(ulong Index, ulong Term, long BaseOffset, long MaxTimestamp, int OffsetCount, int Length, byte Kind);

    /// <param name="Checksum">CRC32C of the stored bytes.</param>
    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    public readonly record struct BlockInfo(long Position, long NextOffset, long MaxTimestamp, int Length, uint Checksum);

    /// <param name="Checksum">CRC32C of the index and the rest of the footer.</param>
    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    public readonly record struct Footer(uint Signature, ushort FormatVersion, ushort IsEncrypted, int BlockCount, uint Checksum);
}

/// <summary>What a manifest records about a segment object. The offsets are 0 if it has no entries.</summary>
internal readonly record struct SegmentObjectInfo(long BaseOffset, long NextOffset, long MaxTimestamp, long SizeBytes, uint Checksum);
