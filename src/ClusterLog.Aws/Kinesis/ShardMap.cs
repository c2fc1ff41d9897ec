using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;

namespace ClusterLog.Aws.Kinesis;

/// <summary>
/// Divides the 128-bit hash keys among a topic's partitions. The first <paramref name="Original"/> share them evenly.
/// Each partition that was added later has a single key at the top, so no partition key moves to a shard that running
/// readers may not know.
/// </summary>
internal readonly record struct ShardMap(int Original, int Count)
{
    private const string IdPrefix = "shardId-";

    private UInt128 LastOriginalKey => UInt128.MaxValue - (uint)(Count - Original);

    /// <summary>2^128 divided by the number of shards, rounded down. Unused with one shard.</summary>
    private UInt128 Width => ((UInt128.MaxValue - (uint)Original + 1) / (uint)Original) + 1;

    public static string IdOf(int shard) => string.Create(CultureInfo.InvariantCulture, $"{IdPrefix}{shard:D12}");

    [SuppressMessage("Security", "CA5351", Justification = "Kinesis places records by MD5; it protects nothing.")]
    public static UInt128 HashOf(ReadOnlySpan<byte> partitionKey) =>
        BinaryPrimitives.ReadUInt128BigEndian(MD5.HashData(partitionKey));

    /// <summary>Null unless the stream has this shard.</summary>
    public int? Find(string id) => id.StartsWith(IdPrefix, StringComparison.Ordinal)
        && int.TryParse(id.AsSpan(IdPrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
        && shard < Count && IdOf(shard) == id
            ? shard
            : null;

    public int ShardOf(UInt128 hashKey) =>
        hashKey > LastOriginalKey ? Original + (int)(UInt128.MaxValue - hashKey)
        : Original == 1 ? 0
        : (int)UInt128.Min(hashKey / Width, (uint)Original - 1);

    public (UInt128 First, UInt128 Last) RangeOf(int shard)
    {
        if (shard >= Original)
        {
            var key = UInt128.MaxValue - (uint)(shard - Original);
            return (key, key);
        }

        var first = Width * (uint)shard;
        return (first, shard == Original - 1 ? LastOriginalKey : first + Width - 1);
    }
}
