using System.Globalization;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Kinesis;

/// <summary>
/// A topic's shards. Each growth closes every shard at its partition's split offset, and begins a generation with one
/// shard per partition. Shards are numbered by generation, and then by partition.
/// </summary>
/// <param name="original">The partition count when Kinesis clients first used the topic.</param>
internal sealed class ShardMap(int original, int partitions, IEnumerable<LocalGrowth> growths)
{
    /// <summary>Between two looks at a shard that is not settled.</summary>
    public static readonly TimeSpan SettlingPause = TimeSpan.FromMilliseconds(50);

    private const string IdPrefix = "shardId-";

    private readonly LocalGrowth[] _growths = [.. growths.Where(growth => growth.From >= original)];

    public int OpenCount => partitions;

    /// <summary>Includes the closed shards.</summary>
    public int Count => FirstOf(_growths.Length) + partitions;

    public bool IsUpdating => _growths is [.., var last] && last.Splits.Any(static split => split < 0);

    public IEnumerable<Shard> All => Enumerable.Range(0, Count).Select(number => this[number]);

    public Shard this[int number]
    {
        get
        {
            var generation = 0;
            while (generation < _growths.Length && number >= FirstOf(generation + 1))
            {
                generation++;
            }

            return At(generation, number - FirstOf(generation));
        }
    }

    public static ShardMap Of(LocalTopic topic, CatalogSnapshot catalog)
    {
        var original = catalog.Find(KeyOf(topic.Name)) is { } entry
            && int.TryParse(entry.Value.Span, CultureInfo.InvariantCulture, out var count)
                ? Math.Clamp(count, 1, topic.Partitions)
                : topic.Partitions;
        return new(original, topic.Partitions, topic.Growths);
    }

    /// <summary>The catalog entry that has the original count.</summary>
    public static CatalogKey KeyOf(string topic) => new(KinesisDefinition.ShardsKind, AclResourceType.Topic, topic);

    public static string IdOf(int shard) => string.Create(CultureInfo.InvariantCulture, $"{IdPrefix}{shard:D12}");

    /// <summary>Null unless the stream has this shard.</summary>
    public Shard? Find(string id) => id.StartsWith(IdPrefix, StringComparison.Ordinal)
        && int.TryParse(id.AsSpan(IdPrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number < Count && IdOf(number) == id
            ? this[number]
            : null;

    /// <summary>The shard that has a record. If it is not settled, the record may turn out to be in the next.</summary>
    public Shard Holding(int partition, long offset)
    {
        var generation = Array.FindIndex(_growths, growth =>
            partition < growth.From && (offset < growth.Splits[partition] || growth.Splits[partition] < 0));
        return At(generation < 0 ? _growths.Length : generation, partition);
    }

    /// <summary>Whether the latest growth has yet to split this partition, or its parent.</summary>
    public bool AwaitsSplit(int partition) =>
        _growths is [.., var last] && partition < last.To && last.Splits[partition % last.From] < 0;

    /// <summary>The partition that takes new records with this hash key.</summary>
    public int PartitionOf(UInt128 hashKey) => RangesOf(_growths.Length).PartitionOf(hashKey);

    public (UInt128 First, UInt128 Last) RangeOf(Shard shard) =>
        RangesOf(shard.Generation).RangeOf(shard.Partition, RangesOf(_growths.Length).LastSharedKey);

    public Shard? ParentOf(Shard shard) =>
        shard.Generation > 0 && _growths[shard.Generation - 1] is var growth && shard.Partition < growth.To
            ? At(shard.Generation - 1, shard.Partition % growth.From)
            : null;

    public IEnumerable<Shard> ChildrenOf(Shard shard)
    {
        if (shard.IsOpen)
        {
            yield break;
        }

        var growth = _growths[shard.Generation];
        for (var partition = shard.Partition; partition < growth.To; partition += growth.From)
        {
            yield return At(shard.Generation + 1, partition);
        }
    }

    private Shard At(int generation, int partition)
    {
        var began = _growths.ElementAtOrDefault(generation - 1);
        var start = partition < began?.From ? began.Splits[partition] : 0;
        var end = generation < _growths.Length ? _growths[generation].Splits[partition] : long.MaxValue;
        return new(FirstOf(generation) + partition, generation, partition, start, end);
    }

    private int FirstOf(int generation) => _growths.Take(generation).Sum(static growth => growth.From);

    private HashRanges RangesOf(int generation) => new(
        original, generation < _growths.Length ? _growths[generation].From : partitions, new(_growths, 0, generation));
}
