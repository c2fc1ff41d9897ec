using System.Buffers.Binary;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Groups.Results;

/// <summary>Up to where a file of results is good, and which records they are of.</summary>
/// <remarks>
/// All little-endian:
/// <code>
/// at  0  u32  crc         CRC32C of all that follows
/// at  4  i32  runs        how many stand at the end
/// at  8  i64  number      one higher from write to write
/// at 16  i64  epoch       of the grant by which it was written
/// at 24  i64  next        records before this offset are processed
/// at 32  i64  length      bytes of the file of results; what lies behind is not there
/// at 40  [i64 from, i64 until] x runs    offsets from next on that are processed too
/// then   16 bytes topic id, u32 CRC32C of all from 4 on    optional; earlier versions neither write nor read it
/// then   i64 cluster id, u32 CRC32C of all from 4 on       the same, and only behind a topic id
/// </code>
/// </remarks>
internal sealed record ResultPosition(long Number, long Epoch, long Next, long Length, IReadOnlyList<OffsetRun> Runs)
{
    public const int HeaderBytes = 40;
    public const int RunBytes = 16;
    private const int IdBytes = 16;
    private const int TrailerBytes = IdBytes + sizeof(uint);
    private const int ClusterTrailerBytes = sizeof(long) + sizeof(uint);

    /// <summary>Nothing was ever written.</summary>
    public static ResultPosition None { get; } = new(0, 0, 0, 0, []);

    /// <summary>The topic that the offsets belong to; empty if unknown.</summary>
    public Guid TopicId { get; init; }

    /// <summary>The cluster in which the offsets were read; 0 if unknown.</summary>
    public long ClusterId { get; init; }

    /// <summary>One past the highest processed offset.</summary>
    public long End => Runs is [.., var last] ? Math.Max(Next, last.Until) : Next;

    public byte[] ToBytes()
    {
        var bytes = new byte[HeaderBytes + (RunBytes * Runs.Count)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(4), Runs.Count);
        WriteAll(bytes.AsSpan(8), Number, Epoch, Next, Length);
        for (var i = 0; i < Runs.Count; i++)
        {
            WriteAll(bytes.AsSpan(HeaderBytes + (RunBytes * i)), Runs[i].From, Runs[i].Until);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Crc32C.Compute(bytes.AsSpan(4)));
        if (TopicId != Guid.Empty)
        {
            Array.Resize(ref bytes, bytes.Length + TrailerBytes);
            TopicId.TryWriteBytes(bytes.AsSpan(^TrailerBytes), bigEndian: true, out _);
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(^4), Crc32C.Compute(bytes.AsSpan(4..^4)));
        }

        if (TopicId != Guid.Empty && ClusterId != 0)
        {
            Array.Resize(ref bytes, bytes.Length + ClusterTrailerBytes);
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(^ClusterTrailerBytes), ClusterId);
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(^4), Crc32C.Compute(bytes.AsSpan(4..^4)));
        }

        return bytes;
    }

    /// <summary>Reads what stands at the beginning of the bytes; null where nothing whole does.</summary>
    public static ResultPosition? Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes)
        {
            return null;
        }

        var count = BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]);
        if (count < 0 || count > (bytes.Length - HeaderBytes) / RunBytes
            || Crc32C.Compute(bytes[4..(HeaderBytes + (RunBytes * count))]) != BinaryPrimitives.ReadUInt32LittleEndian(bytes))
        {
            return null;
        }

        var runs = new OffsetRun[count];
        for (var i = 0; i < count; i++)
        {
            var run = bytes[(HeaderBytes + (RunBytes * i))..];
            runs[i] = new OffsetRun(BinaryPrimitives.ReadInt64LittleEndian(run), BinaryPrimitives.ReadInt64LittleEndian(run[8..]));
        }

        return new ResultPosition(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[24..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[32..]),
            runs)
        {
            TopicId = ReadTopicId(bytes, HeaderBytes + (RunBytes * count)),
            ClusterId = ReadClusterId(bytes, HeaderBytes + (RunBytes * count) + TrailerBytes),
        };
    }

    private static Guid ReadTopicId(ReadOnlySpan<byte> bytes, int at) =>
        IsIntactUpTo(bytes, at + IdBytes) ? new Guid(bytes.Slice(at, IdBytes), bigEndian: true) : Guid.Empty;

    private static long ReadClusterId(ReadOnlySpan<byte> bytes, int at) =>
        IsIntactUpTo(bytes, at + sizeof(long)) ? BinaryPrimitives.ReadInt64LittleEndian(bytes[at..]) : 0;

    private static bool IsIntactUpTo(ReadOnlySpan<byte> bytes, int end) =>
        bytes.Length >= end + sizeof(uint)
        && Crc32C.Compute(bytes[4..end]) == BinaryPrimitives.ReadUInt32LittleEndian(bytes[end..]);

    private static void WriteAll(Span<byte> bytes, params ReadOnlySpan<long> values)
    {
        for (var i = 0; i < values.Length; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes[(i * sizeof(long))..], values[i]);
        }
    }
}
