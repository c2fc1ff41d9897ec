using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using ClusterLog.Gateways.Sessions;

namespace ClusterLog.Aws.Kinesis;

/// <summary>
/// Divides the 128-bit hash keys among a topic's partitions. The first <paramref name="original"/> share them evenly,
/// and a growth divides each range among a partition and its children. A partition that a forced resize has added has a
/// single key at the top, as have its children, so no partition key moves to a shard that running readers may not know.
/// </summary>
internal readonly struct HashRanges(int original, int count, ArraySegment<LocalGrowth> growths)
{
    /// <summary>The highest key that is not the single key of an added partition.</summary>
    public UInt128 LastSharedKey
    {
        get
        {
            var sharing = growths.Aggregate(original, static (product, growth) => product * (growth.To / growth.From));
            return UInt128.MaxValue - (uint)(count - sharing);
        }
    }

    private IEnumerable<int> Added => Enumerable.Range(original, count - original).Where(IsAdded);

    [SuppressMessage("Security", "CA5351", Justification = "Kinesis places records by MD5; it protects nothing.")]
    public static UInt128 HashOf(ReadOnlySpan<byte> partitionKey) =>
        BinaryPrimitives.ReadUInt128BigEndian(MD5.HashData(partitionKey));

    public int PartitionOf(UInt128 hashKey)
    {
        if (hashKey > LastSharedKey)
        {
            return Added.ElementAt((int)(UInt128.MaxValue - hashKey));
        }

        var partition = Range.All.PartOf(hashKey, original);
        var range = Range.All.Part(partition, original);
        foreach (var growth in growths)
        {
            var part = range.PartOf(hashKey, growth.To / growth.From);
            range = range.Part(part, growth.To / growth.From);
            partition += part * growth.From;
        }

        return partition;
    }

    /// <param name="lastShared">That of the latest generation, so that children cover their parent's range.</param>
    public (UInt128 First, UInt128 Last) RangeOf(int partition, UInt128 lastShared)
    {
        if (Find(partition, growths.Count) is { } range)
        {
            return (range.First, UInt128.Min(range.Last, lastShared));
        }

        var key = UInt128.MaxValue - (uint)Added.Count(other => other < partition);
        return (key, key);
    }

    private bool IsAdded(int partition) => Find(partition, growths.Count) is null;

    /// <summary>The range after so many growths; null for an added partition.</summary>
    private Range? Find(int partition, int generation)
    {
        if (generation == 0)
        {
            return partition < original ? Range.All.Part(partition, original) : null;
        }

        var growth = growths[generation - 1];
        return partition < growth.To
            ? Find(partition % growth.From, generation - 1)?.Part(partition / growth.From, growth.To / growth.From)
            : null;
    }

    private readonly record struct Range(UInt128 First, UInt128 Last)
    {
        public static Range All => new(UInt128.Zero, UInt128.MaxValue);

        /// <summary>The last part also gets the remainder.</summary>
        public Range Part(int part, int parts)
        {
            var first = First + (Width(parts) * (uint)part);
            return new(first, part == parts - 1 ? Last : first + Width(parts) - 1);
        }

        public int PartOf(UInt128 key, int parts) =>
            parts == 1 ? 0 : (int)UInt128.Min((key - First) / Width(parts), (uint)parts - 1);

        // The number of keys divided by the parts, computed so that 2^128 does not overflow. Unused with one part.
        private UInt128 Width(int parts) => ((Last - First - (uint)parts + 1) / (uint)parts) + 1;
    }
}
