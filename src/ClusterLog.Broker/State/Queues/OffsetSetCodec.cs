using System.Buffers;
using System.Buffers.Binary;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// An <see cref="OffsetSet"/> in a partition's state. Equal sets have equal bytes.
/// <code>
/// [[number, bits] ...]     by number, which is that of 4,096 offsets: the first of them / 4,096
///
/// bits    bin, 512 bytes, whose lowest bit stands for the first offset; none where all of them are in the set
/// </code>
/// </summary>
internal static class OffsetSetCodec
{
    private const int FieldCount = 2;
    private const int ChunkBytes = OffsetChunk.Words * sizeof(ulong);

    /// <summary>Writes a set as one MessagePack value.</summary>
    public static void Write(ref WireWriter writer, OffsetSet set)
    {
        var bytes = new byte[ChunkBytes];
        writer.WriteArrayHeader(set.Chunks.Count);
        foreach (var chunk in set.Chunks)
        {
            var bits = chunk.Bits;
            for (var word = 0; word < bits.Length; word++)
            {
                BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(word * sizeof(ulong)), bits[word]);
            }

            writer.WriteArrayHeader(FieldCount);
            writer.Write(chunk.Number);
            writer.WriteBinary(bytes.AsSpan(0, bits.Length * sizeof(ulong)));
        }
    }

    /// <summary>Reads a set. The reader fails, with the reason, where it is none, or holds other offsets than may be.</summary>
    /// <param name="reader">Stands before the set.</param>
    /// <param name="set">Gets the offsets; empty before.</param>
    /// <param name="first">The lowest offset that may be in it.</param>
    /// <param name="end">One past the highest.</param>
    public static void Read(ref WireReader reader, OffsetSet set, long first, long end)
    {
        var least = first / OffsetChunk.Size;
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var count = reader.ReadArrayHeader();
            WireArray.Require(ref reader, count, FieldCount);
            var (number, bits) = (reader.ReadInt64(), reader.ReadBinary());
            WireArray.SkipFields(ref reader, count - FieldCount);
            if (reader.Ok && (number < least || number > long.MaxValue / OffsetChunk.Size || bits.Length is not (0 or ChunkBytes)))
            {
                reader.Fail($"chunk {least} or later, with 0 or {ChunkBytes} bytes", $"chunk {number} with {bits.Length}");
            }

            if (reader.Ok)
            {
                set.Append(ReadChunk(number, bits));
                least = number + 1;
            }
        }

        if (reader.Ok && set.CountIn(first, end) is var known && (known < set.Count || set.Chunks.Any(static chunk => chunk.Count == 0)))
        {
            reader.Fail($"offsets {first} to {end - 1}, and some in each chunk", $"{set.Count - known} others");
        }
    }

    private static OffsetChunk ReadChunk(long number, in ReadOnlySequence<byte> bytes)
    {
        Span<byte> copy = stackalloc byte[(int)bytes.Length];
        bytes.CopyTo(copy);
        Span<ulong> bits = stackalloc ulong[copy.Length / sizeof(ulong)];
        for (var word = 0; word < bits.Length; word++)
        {
            bits[word] = BinaryPrimitives.ReadUInt64LittleEndian(copy[(word * sizeof(ulong))..]);
        }

        return new OffsetChunk(number, bits);
    }
}
