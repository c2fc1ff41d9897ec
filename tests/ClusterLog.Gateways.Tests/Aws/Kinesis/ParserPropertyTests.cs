using System.Text;
using System.Text.Json;
using ClusterLog.Aws.Kinesis;
using ClusterLog.Aws.Wire;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;

namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

/// <summary>What was written is read back, and damaged input is refused or read without an exception.</summary>
public sealed class ParserPropertyTests
{
    public static TheoryData<string> Parsers => [.. Checks.Keys];

    private static Dictionary<string, Action<Random>> Checks => new()
    {
        ["CBOR"] = CheckCbor,
        ["iterator"] = CheckIterator,
        ["sequence number"] = CheckSequenceNumber,
        ["shard map"] = CheckShardMap,
        ["shard filter"] = CheckShardFilter,
    };

    [Theory]
    [MemberData(nameof(Parsers))]
    public void Parser_HoldsItsProperties(string name) => Run(name, 1_000);

    [Theory(Explicit = true)]
    [MemberData(nameof(Parsers))]
    public void Parser_HoldsItsProperties_AMillionTimes(string name) => Run(name, 1_000_000);

    private static void Run(string name, int seeds)
    {
        var check = Checks[name];
        for (var seed = 0; seed < seeds; seed++)
        {
            var (random, before) = (new Random(seed), GC.GetAllocatedBytesForCurrentThread());
            var error = Record.Exception(() => check(random));
            var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.True(error is null && allocated < 2 << 20, $"Seed {seed}: {allocated} bytes; {error}");
        }
    }

    private static void CheckCbor(Random random)
    {
        var reply = new Reply { ["a"] = Value(random, 0), ["b"] = Value(random, 0) };
        var cbor = CborReply.Encode(reply);

        Assert.True(JsonElement.DeepEquals(JsonElement.Parse(reply.ToJson().Span), CborInput.Parse(cbor, 1000)!.Value));
        CborInput.Parse(Mutations.Apply(cbor, random), 1000)?.ToString();
    }

    private static object Value(Random random, int depth) => random.Next(depth < 3 ? 6 : 4) switch
    {
        0 => random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64),
        1 => random.Next(2) == 0,
        2 => random.GetString("aé\"\\\n\0€", random.Next(30)),
        3 => new Blob(random.GetItems<byte>([0, 1, 0xFB, 0xFF], random.Next(30))),
        4 => Enumerable.Range(0, random.Next(4)).Select(_ => Value(random, depth + 1)).ToList(),
        _ => new Reply { ["x"] = Value(random, depth + 1), ["y"] = Value(random, depth + 1) },
    };

    private static void CheckIterator(Random random)
    {
        var (name, time) = (random.GetString("aZ0._-", random.Next(1, 250)), random.NextInt64(253_402_300_799_999));
        var position = new ShardPosition(name, Guid.NewGuid(), random.Next(10_000), random.NextInt64(), time);
        var iterator = position.ToIterator(time);

        Assert.Equal((position, time), ShardPosition.FromIterator(iterator));
        var damaged = ShardPosition.FromIterator(Damage(iterator, random))?.Position;
        Assert.True(damaged is null or { Shard: >= 0, Offset: >= 0, NotBefore: >= 0 });
    }

    private static void CheckSequenceNumber(Random random)
    {
        var start = SequenceNumber.StartOf(random.GetString("aZ0._-", 9), random.Next(10_000));
        var id = new RecordId(random.NextInt64() >> random.Next(63), random.NextInt64(1L << 61) >> random.Next(62));
        var (record, after) = (start.Of(id), start.After(id));
        SequenceNumber[] numbers = [start, record, after, start.Of(id.Next()), start.Of(new(id.Time + 1, 0))];
        var texts = Array.ConvertAll(numbers, static one => one.ToString());

        Assert.Equal(numbers, texts.Select(static one => SequenceNumber.Parse(one)!.Value));
        Assert.Equal(texts, texts.Distinct().Order(StringComparer.Ordinal));
        Assert.Equal((id, id), (record.Record, after.Record));
        Assert.Equal((id, id.Next()), (record.FirstId(isAfter: false), record.FirstId(isAfter: true)));
        Assert.Equal((id.Next(), id.Next()), (after.FirstId(isAfter: false), after.FirstId(isAfter: true)));
        var damaged = Damage(texts[1], random);
        Assert.True(SequenceNumber.Parse(damaged) is not { } parsed || parsed.ToString() == damaged);
    }

    private static void CheckShardMap(Random random)
    {
        var original = 1 + (random.Next(1_000) >> random.Next(11));
        var count = original + random.Next(2);
        List<LocalGrowth> growths = [];
        for (var left = random.Next(3); left > 0; left--)
        {
            growths.Add(new(count * random.Next(2, 4), [.. Enumerable.Repeat(10L * (growths.Count + 1), count)]));
            count = growths[^1].To + (random.Next(4) / 3);
        }

        var map = new ShardMap(original, count, growths);
        var shard = map[map.Count - 1 - random.Next(count)];
        var (first, last) = map.RangeOf(shard);

        Assert.Equal((shard.Partition, shard.Partition), (map.PartitionOf(first), map.PartitionOf(last)));
        Assert.Equal((true, shard), (shard.IsOpen, map.Find(shard.Id)));
        Assert.Equal(shard, map.Holding(shard.Partition, shard.Start));
        Assert.True(last == UInt128.MaxValue || map.RangeOf(OpenAt(last + 1)).First == last + 1);
        Assert.Equal(UInt128.Zero, map.RangeOf(OpenAt(0)).First);
        if (map.ParentOf(shard) is { } parent)
        {
            Assert.Contains(shard, map.ChildrenOf(parent));
            Assert.Equal(parent, map.Holding(parent.Partition, parent.End - 1));
            var children = map.ChildrenOf(parent).Select(map.RangeOf).ToList();
            Assert.True(children.Min(one => one.First) <= map.RangeOf(parent).First);
            Assert.Equal(map.RangeOf(parent).Last, children.Max(one => one.Last));
            Assert.True(first == last || (map.RangeOf(parent).First <= first && last <= map.RangeOf(parent).Last));
        }

        var damaged = Damage(shard.Id, random);
        Assert.True(map.Find(damaged) is not { } found || (found.Id == damaged && found.Number < map.Count));

        Shard OpenAt(UInt128 key) => map.Holding(map.PartitionOf(key), long.MaxValue - 1);
    }

    private static void CheckShardFilter(Random random)
    {
        var filter = new ShardQuery(ShardMap.IdOf(random.Next()), "AT_TIMESTAMP", random.NextInt64(1L << 42));

        Assert.Equal(filter, ShardQuery.Parse(filter.ToString()));
        var damaged = ShardQuery.Parse(Damage(filter.ToString(), random));
        Assert.InRange(damaged?.Time ?? 0, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
    }

    private static string Damage(string text, Random random) =>
        Encoding.Latin1.GetString(Mutations.Apply(Encoding.Latin1.GetBytes(text), random));
}
