using System.Buffers.Binary;
using K4os.Compression.LZ4;

namespace ClusterLog.Protocol.Compression;

/// <summary>Walks an LZ4 frame with independent blocks. Checksums are not verified here.</summary>
/// <remarks>
/// <code>
/// magic, descriptor (flags, block size code, optional u64 content size), descriptor checksum
/// blocks: u32 size (highest bit: not compressed), bytes, optional checksum
/// u32 0, optional content checksum
/// </code>
/// </remarks>
internal ref struct Lz4Frame
{
    public const int HasContentChecksum = 0x04, HasContentSize = 0x08, HasBlockChecksums = 0x10;
    public const int DescriptorAt = 4;

    private const int FixedBits = 0xE1, Version1Independent = 0x60;
    private const int RatioMax = 255;

    private readonly int _checksumBytes;
    private bool _isMalformed;

    public Lz4Frame(ReadOnlySpan<byte> source)
    {
        if (source is not [0x04, 0x22, 0x4D, 0x18, var flags, var sizeCode, ..]
            || (flags & FixedBits) != Version1Independent)
        {
            _isMalformed = true;
            return;
        }

        DescriptorBytes = (flags & HasContentSize) != 0 ? 10 : 2;
        BlockBytesMax = 256 << (2 * ((sizeCode >> 4) & 7));
        _checksumBytes = (flags & HasBlockChecksums) != 0 ? sizeof(uint) : 0;
        Rest = source[Math.Min(source.Length, DescriptorAt + DescriptorBytes + 1)..];
    }

    public int DescriptorBytes { get; }

    public int BlockBytesMax { get; }

    /// <summary>The bytes that have not been read.</summary>
    public ReadOnlySpan<byte> Rest { get; private set; }

    /// <summary>Whether the end mark has been read.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>An upper bound from the block headers; 0 if they are corrupt.</summary>
    public static long DecompressedBytesMaxOf(ReadOnlySpan<byte> source)
    {
        var frame = new Lz4Frame(source);
        var bytes = 0L;
        while (frame.TryReadBlock(out var block, out var isCompressed))
        {
            bytes += isCompressed ? frame.RoomFor(block.Length) : block.Length;
        }

        return frame.IsComplete ? bytes : 0;
    }

    /// <summary>Returns the decompressed length, or -1 if the frame is corrupt or does not fit.</summary>
    public static int Decompress(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        var frame = new Lz4Frame(source);
        var written = 0;
        while (frame.TryReadBlock(out var block, out var isCompressed))
        {
            var target = destination[written..];
            int length;
            if (isCompressed)
            {
                // The decoder accepts a match with offset 0, which would expose what a pooled buffer held before.
                target = target[..Math.Min(target.Length, frame.RoomFor(block.Length))];
                target.Clear();
                length = LZ4Codec.Decode(block, target);
            }
            else
            {
                length = block.TryCopyTo(target) ? block.Length : -1;
            }

            if (length < 0)
            {
                return -1;
            }

            written += length;
        }

        return frame.IsComplete ? written : -1;
    }

    /// <summary>False at the end mark, and where the frame is malformed.</summary>
    public bool TryReadBlock(out ReadOnlySpan<byte> block, out bool isCompressed)
    {
        block = default;
        _isMalformed |= !BinaryPrimitives.TryReadInt32LittleEndian(Rest, out var header);
        isCompressed = header > 0;
        var length = header & int.MaxValue;
        _isMalformed |= header != 0 && length > Rest.Length - sizeof(int) - _checksumBytes;
        if (_isMalformed)
        {
            return false;
        }

        IsComplete = header == 0;
        block = Rest.Slice(sizeof(int), length);
        Rest = Rest[(sizeof(int) + length + (IsComplete ? 0 : _checksumBytes))..];
        return !IsComplete;
    }

    private readonly int RoomFor(int compressedBytes) => (int)Math.Min(BlockBytesMax, (long)compressedBytes * RatioMax);
}
